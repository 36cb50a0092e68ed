// Outlines on a 16 by 16 grid.
const circle = 'M8 1.75a6.25 6.25 0 1 0 0 12.5 6.25 6.25 0 0 0 0-12.5';
const PATHS = {
  overview: 'M2 2h5v6H2zM9 2h5v3.5H9zM9 7.5h5V14H9zM2 10h5v4H2z',
  workflow: 'M2 2h5v4H2zM9 10h5v4H9zM4.5 6v4a2 2 0 0 0 2 2H9',
  alert: 'M8 2 1.5 13.5h13zM8 6.5v3M8 11.5v.1',
  file: 'M3.5 1.75h6l3 3v9.5h-9zM9 2v3.5h3.5M6 8.5h4M6 11h4',
  edit: 'M11 2l3 3-8.5 8.5L2 14l.5-3.5zM9.5 3.5l3 3',
  chart: 'M2 2v12h12M5.5 11V8M8.75 11V4.5M12 11V6.5',
  clock: `${circle}M8 4.5V8l2.5 1.5`,
  worker:
    'M4 4h8v8H4zM6.5 1.5V4M9.5 1.5V4M6.5 12v2.5M9.5 12v2.5M1.5 6.5H4M1.5 9.5H4M12 6.5h2.5M12 9.5h2.5',
  gauge: 'M3 13a6.25 6.25 0 1 1 10 0M8 9.5l2.5-3.5',
  layers: 'M8 2 1.75 5.5 8 9l6.25-3.5zM1.75 10 8 13.5l6.25-3.5',
  server: 'M2 2.5h12V7H2zM2 9h12v4.5H2zM4.5 4.75h.1M4.5 11.25h.1',
  key: 'M5 8a3 3 0 1 0 0 6 3 3 0 0 0 0-6M7.2 8.8 13.5 2.5M11.5 4.5l2 2',
  list: 'M5.5 4H14M5.5 8H14M5.5 12H14M2.25 4h.1M2.25 8h.1M2.25 12h.1',
  search: 'M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9M10.5 10.5 14 14',
  info: `${circle}M8 7.5V11M8 5v.1`,
  success: `${circle}M5.5 8.25l1.75 1.75 3.25-3.75`,
  check: 'M3 8.5 6.5 12 13 4.5',
  close: 'M4 4l8 8M12 4l-8 8',
  plus: 'M8 3v10M3 8h10',
  minus: 'M3 8h10',
  down: 'M4 6l4 4 4-4',
  up: 'M4 10l4-4 4 4',
  right: 'M6 4l4 4-4 4',
  left: 'M10 4 6 8l4 4',
  copy: 'M5.5 5.5H14V14H5.5zM10.5 3V2H2v8.5h1',
  play: 'M4.5 2.5v11L13 8z',
  pause: 'M5.5 3v10M10.5 3v10',
  stop: `${circle}M3.6 3.6l8.8 8.8`,
  skip: 'M3 3v10l7-5zM13 3v10',
  retry: 'M13.5 8A5.5 5.5 0 1 1 11.9 4.1L13.5 5.7M13.5 2.2v3.5H10',
  undo: 'M5.5 3 2.5 6l3 3M2.5 6H10a3.5 3.5 0 0 1 0 7H7',
  redo: 'M10.5 3l3 3-3 3M13.5 6H6a3.5 3.5 0 0 0 0 7h3',
  send: 'M14 2 2 6.5l5 2.5 2.5 5zM14 2 7 9',
  download: 'M8 2v8.5M4.5 7 8 10.5 11.5 7M2.5 13.5h11',
  upload: 'M8 10.5V2M4.5 5.5 8 2l3.5 3.5M2.5 13.5h11',
  trash: 'M2.5 4h11M6 4V2h4v2M4 4l.5 10h7L12 4',
  sun: 'M8 5.25a2.75 2.75 0 1 0 0 5.5 2.75 2.75 0 0 0 0-5.5M8 1.5v1M8 13.5v1M1.5 8h1M13.5 8h1M3.4 3.4l.7.7M11.9 11.9l.7.7M3.4 12.6l.7-.7M11.9 4.1l.7-.7',
  moon: 'M13.75 9.5A6 6 0 1 1 6.5 2.25a4.75 4.75 0 0 0 7.25 7.25',
  inbox: 'M2 9l2-6h8l2 6v4H2zM2 9h3.5l1 1.75h3l1-1.75H14',
  logout: 'M6.5 2.5h-4v11h4M10.5 5l3 3-3 3M13.5 8H6.5',
};

export type IconName = keyof typeof PATHS;

export function Icon({ name, size = 16 }: { name: IconName; size?: number }) {
  return (
    <svg
      className="icon"
      width={size}
      height={size}
      viewBox="0 0 16 16"
      fill="none"
      stroke="currentColor"
      strokeWidth="1.4"
      strokeLinecap="round"
      strokeLinejoin="round"
      aria-hidden="true"
    >
      <path d={PATHS[name]} />
    </svg>
  );
}
