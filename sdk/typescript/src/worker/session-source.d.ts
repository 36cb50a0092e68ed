/**
 * The bundled script of session-thread.ts, which build.js writes. As a string, it survives the
 * bundling of an application.
 */
export const SESSION_SOURCE: string;
