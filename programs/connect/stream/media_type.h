/* The media type of a file that has only a name. Mail programs and models go by the type. */
#ifndef PAWL_CONNECT_STREAM_MEDIA_TYPE_H
#define PAWL_CONNECT_STREAM_MEDIA_TYPE_H

/* Returns "" for an unknown extension. */
const char *media_type_of(const char *name);

#endif
