import { createContext, useContext } from 'react';
import type { Graph } from '../diagram/graph';
import type { Action } from './edit/actions';
import type { Source } from './edit/source';
import type { TestSetup } from './testing/setup';

export interface Designer {
  /** The latest text without a syntax error. */
  source: Source;
  graph: Graph;
  setup: TestSetup;
  stepTypes: readonly string[];
  /** Applies an action, or throws an `EditError`. */
  apply: (action: Action) => void;
  /** Applies an action, or shows above the diagram why it was declined. */
  attempt: (action: () => Action) => void;
}

export const DesignerContext = createContext<Designer | undefined>(undefined);

export function useDesigner(): Designer {
  const designer = useContext(DesignerContext);
  if (!designer) throw new Error('useDesigner was called outside the designer');
  return designer;
}
