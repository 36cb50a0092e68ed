import { lazy, type ComponentType } from 'react';
import { createBrowserRouter, Link } from 'react-router-dom';
import { NamespaceRedirect } from './shell/namespaces';
import { PageError, Root } from './shell/Root';
import { Shell } from './shell/Shell';
import { Empty } from './ui';

/** The pages under /n/{namespace}/. */
const PAGES: Record<string, ComponentType> = {
  // designer: lazy(() => import('./designer/DesignerPage')),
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
      { path: '*', element: notFound },
    ],
  },
]);
