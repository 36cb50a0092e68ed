import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import { StepProgress } from './StepProgress';

test('progress and log are shown as text', () => {
  const html = renderToStaticMarkup(<StepProgress progress={0} log="<img src=x>" />);
  expect(html).toContain('aria-label="Progress">0</pre>');
  expect(html).toContain('aria-label="Log">&lt;img src=x&gt;</pre>');
});
