// The compiler checks this file: subclasses can declare `data` as a field or as an accessor.
import { RejectedError, StepError, StepFailedError, WorkflowFailedError } from '../dist/index.js';

export class Failed extends WorkflowFailedError {
  data = 1;
  summary = '';
}

export class ChargeFailed extends StepFailedError {
  data = 1;
  summary = '';
}

export class Declined extends StepError {
  get data(): number {
    return 1;
  }
}

export class Refused extends RejectedError {
  get data(): number {
    return 1;
  }
}
