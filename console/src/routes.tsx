import { lazy, type ComponentType } from 'react';
import { createBrowserRouter, Link } from 'react-router';
import { InboxPage } from './inbox/InboxPage';
import { AuditPage } from './pages/cluster/AuditPage';
import { NodesPage } from './pages/cluster/NodesPage';
import { DefinitionsPage } from './pages/definitions/DefinitionsPage';
import { IncidentsPage } from './pages/namespace/IncidentsPage';
import { LimitsPage } from './pages/namespace/LimitsPage';
import { SchedulesPage } from './pages/namespace/SchedulesPage';
import { WorkersPage } from './pages/namespace/WorkersPage';
import { OverviewPage } from './pages/overview/OverviewPage';
import './pages/pages.css';
import { BatchesPage } from './pages/search/BatchesPage';
import { SearchPage } from './pages/search/SearchPage';
import { WorkflowPage } from './pages/workflow/WorkflowPage';
import { NamespaceRedirect } from './shell/namespaces';
import { PageError, Root } from './shell/Root';
import { OperatorPages, Shell } from './shell/Shell';
import { Empty } from './ui';

/** The pages under /n/{namespace}/. */
const PAGES: Record<string, ComponentType> = {
  '': OverviewPage,
  workflows: SearchPage,
  workflow: WorkflowPage,
  incidents: IncidentsPage,
  tasks: lazy(() => import('./pages/namespace/TasksPage')),
  batches: BatchesPage,
  schedules: SchedulesPage,
  workers: WorkersPage,
  limits: LimitsPage,
  definitions: DefinitionsPage,
  definition: lazy(() => import('./pages/definitions/DefinitionPage')),
  nodes: NodesPage,
  credentials: lazy(() => import('./pages/cluster/CredentialsPage')),
  audit: AuditPage,
  designer: lazy(() => import('./designer/DesignerPage')),
  statistics: lazy(() => import('./measure/StatisticsPage')),
};

const notFound = (
  <Empty
    icon="search"
    title="There is no such page"
    action={<Link to="/">Go to the overview</Link>}
  />
);

export const router = createBrowserRouter([
  {
    element: <Root />,
    errorElement: <PageError />,
    children: [
      { path: '/inbox', element: <InboxPage /> },
      {
        element: <OperatorPages />,
        children: [
          { path: '/', element: <NamespaceRedirect /> },
          {
            path: '/n/:namespace',
            element: <Shell />,
            children: [
              ...Object.entries(PAGES).map(([path, Component]) => ({
                path,
                Component,
                errorElement: <PageError />,
              })),
              { path: '*', element: notFound },
            ],
          },
        ],
      },
      { path: '*', element: notFound },
    ],
  },
]);
