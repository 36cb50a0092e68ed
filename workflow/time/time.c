#include "workflow/time/time.h"

#include "workflow/time/calendar.h"

#define SECOND_US ((uint64_t)1000000)
#define LAST_US   ((uint64_t)253402300799 * SECOND_US + 999999)

static char *digits_put(char *at, int number, int count)
{
    for (int i = count - 1; i >= 0; i--, number /= 10)
        at[i] = (char)('0' + number % 10);
    return at + count;
}

void time_format(uint64_t us, char text_out[25])
{
    if (us > LAST_US)
        us = LAST_US;
    const struct civil civil = civil_of_seconds((int64_t)(us / SECOND_US));
    char *at = digits_put(text_out, (int)civil.year, 4);
    *at++ = '-';
    at = digits_put(at, civil.month + 1, 2);
    *at++ = '-';
    at = digits_put(at, civil.day, 2);
    *at++ = 'T';
    at = digits_put(at, civil.hour, 2);
    *at++ = ':';
    at = digits_put(at, civil.minute, 2);
    *at++ = ':';
    at = digits_put(at, civil.second, 2);
    *at++ = '.';
    at = digits_put(at, (int)(us % SECOND_US / 1000), 3);
    *at++ = 'Z';
    *at = '\0';
}

void time_pack(uint64_t us, struct buffer *out)
{
    char text[25];
    time_format(us, text);
    pack_text(out, text);
}

void time_pair_pack(struct buffer *out, const char *key, uint64_t us)
{
    pack_text(out, key);
    if (us != 0)
        time_pack(us, out);
    else
        pack_null(out);
}

void time_descriptor_pack(uint64_t us, struct buffer *out)
{
    pack_map(out, 2);
    pack_text(out, "iso8601");
    time_pack(us, out);
    pack_text(out, "epoch");
    pack_map(out, 2);
    pack_pair_unsigned(out, "seconds", us / SECOND_US);
    pack_pair_unsigned(out, "milliseconds", us / 1000);
}
