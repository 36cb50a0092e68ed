import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import { Warnings } from './Warnings';

test('a run without warnings has no notice', () => {
  expect(renderToStaticMarkup(<Warnings events={[{ task: '/do/0/pay' }]} />)).toBe('');
});

test('equal warnings are counted, and only the first ones are listed', () => {
  const events = Array.from({ length: 20 }, (_, at) => ({
    task: '/do/0/pay',
    warning: `<sent again>\nitem ${at}`,
  }));
  const html = renderToStaticMarkup(<Warnings events={events} />);

  expect(html).toContain('21 warnings');
  expect(html).toContain('pay: &lt;sent again&gt; (20 times)');
  expect(html.match(/<li>/g)).toHaveLength(5);
});
