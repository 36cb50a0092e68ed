#include "programs/kafka/records/message.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "proto/base/array.h"
#include "proto/base/suggestion.h"
#include "proto/text/json.h"

void message_header_add(struct message *message, struct arena *arena, const char *prefix,
                        struct bytes name, struct bytes value)
{
    const size_t size = strlen(prefix) + name.size + 1;
    char *full_name = arena_alloc(arena, size);
    const char *copy = arena_string(arena, value);
    if (full_name == NULL || copy == NULL ||
        !ARENA_RESERVE(arena, &message->headers, &message->header_capacity,
                       message->header_count + 1)) {
        message->is_failed = true;
        return;
    }
    snprintf(full_name, size, "%s%.*s", prefix, (int)name.size, (const char *)name.data);
    message->headers[message->header_count++] =
        (struct header){full_name, bytes_of(copy, value.size)};
}

void message_header_add_value(struct message *message, struct arena *arena, const char *prefix,
                              struct bytes name, struct bytes value)
{
    struct bytes text;
    if (!value_string(value, &text))
        text = message_json(message, arena, value);
    message_header_add(message, arena, prefix, name, text);
}

struct bytes message_header(const struct message *message, const char *name)
{
    for (size_t i = message->header_count; i-- > 0;)
        if (strcasecmp(message->headers[i].name, name) == 0)
            return message->headers[i].value;
    return bytes_of(NULL, 0);
}

struct bytes message_json(struct message *message, struct arena *arena, struct bytes value)
{
    struct buffer text = {0};
    json_write(value, JSON_COMPACT, &text);
    const struct bytes copy = arena_copy(arena, buffer_bytes(&text));
    message->is_failed |= text.is_failed || copy.data == NULL;
    buffer_done(&text);
    return copy;
}

static struct bytes part_copy(struct bytes part, uint8_t **room)
{
    if (part.data == NULL)
        return part;
    const struct bytes copy = bytes_of(memcpy(*room, part.data, part.size), part.size);
    *room += part.size;
    return copy;
}

struct message *message_copy(const struct message *message)
{
    const size_t count = message->header_count;
    size_t size = sizeof *message + message->key.size + message->value.size;
    for (size_t i = 0; i < count; i++)
        size += sizeof(struct header) + strlen(message->headers[i].name) + 1 +
                message->headers[i].value.size;
    struct message *copy = malloc(size);
    if (copy == NULL)
        return NULL;
    *copy = *message;
    copy->headers = (struct header *)(copy + 1);
    copy->header_capacity = count;
    uint8_t *room = (uint8_t *)(copy->headers + count);
    copy->key = part_copy(message->key, &room);
    copy->value = part_copy(message->value, &room);
    for (size_t i = 0; i < count; i++) {
        const char *name = message->headers[i].name;
        copy->headers[i].name =
            (const char *)part_copy(bytes_of(name, strlen(name) + 1), &room).data;
        copy->headers[i].value = part_copy(message->headers[i].value, &room);
    }
    return copy;
}

bool media_type_is_json(struct bytes type)
{
    size_t size = 0;
    while (size < type.size && type.data[size] != ';' && type.data[size] != ' ')
        size++;
    return size >= 5 && (word_is(bytes_of(type.data + size - 5, 5), "/json") ||
                         word_is(bytes_of(type.data + size - 5, 5), "+json"));
}
