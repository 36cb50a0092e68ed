#include "workflow/filter/moment.h"

#include "workflow/expression/data/civil.h"

/* `count` digits at the beginning of the text, which goes on behind them. */
static bool digits_take(struct bytes *text, size_t count, int *number_out)
{
    int number = 0;
    for (size_t i = 0; i < count; i++) {
        if (i == text->size || text->data[i] < '0' || text->data[i] > '9')
            return false;
        number = number * 10 + (text->data[i] - '0');
    }
    *text = bytes_of(text->data + count, text->size - count);
    *number_out = number;
    return true;
}

static bool sign_take(struct bytes *text, char sign)
{
    if (text->size == 0 || text->data[0] != (uint8_t)sign)
        return false;
    *text = bytes_of(text->data + 1, text->size - 1);
    return true;
}

static bool day_take(struct bytes *text, struct civil *civil)
{
    int year, month, day;
    if (!digits_take(text, 4, &year) || !sign_take(text, '-') || !digits_take(text, 2, &month) ||
        !sign_take(text, '-') || !digits_take(text, 2, &day))
        return false;
    *civil = (struct civil){.year = year, .month = month - 1, .day = day};
    const struct civil carried =
        civil_of_seconds(civil_seconds(civil)); /* February 30 is March 2 */
    return year >= 1970 && carried.month == month - 1 && carried.day == day;
}

/* Fractions of a second, of any length. */
static uint64_t fraction_take(struct bytes *text)
{
    uint64_t us = 0;
    int digit;
    if (!sign_take(text, '.'))
        return 0;
    for (uint64_t worth = 100000; digits_take(text, 1, &digit); worth /= 10)
        us += (uint64_t)digit * worth;
    return us;
}

static bool time_take(struct bytes *text, struct civil *civil, uint64_t *us_out)
{
    if (!digits_take(text, 2, &civil->hour) || !sign_take(text, ':') ||
        !digits_take(text, 2, &civil->minute))
        return false;
    if (sign_take(text, ':') && !digits_take(text, 2, &civil->second))
        return false;
    *us_out = fraction_take(text);
    (void)sign_take(text, 'Z');
    return civil->hour < 24 && civil->minute < 60 && civil->second <= 60;
}

bool moment_of_date(struct bytes text, uint64_t *us_out)
{
    struct civil civil;
    uint64_t us = 0;
    if (!day_take(&text, &civil) || (sign_take(&text, 'T') && !time_take(&text, &civil, &us)) ||
        text.size > 0)
        return false;
    *us_out = (uint64_t)civil_seconds(&civil) * 1000000 + us;
    return true;
}

bool moment_span(struct bytes text, uint64_t *us_out)
{
    static const struct {
        char letter;
        uint32_t seconds;
    } units[] = {{'s', 1}, {'m', 60}, {'h', 3600}, {'d', 86400}, {'w', 7 * 86400}};
    enum { DIGITS_MAX = 9 };
    uint64_t number = 0;
    int digit;
    size_t digits = 0;
    for (; digits < DIGITS_MAX && digits_take(&text, 1, &digit); digits++)
        number = number * 10 + (uint64_t)digit;
    for (size_t i = 0; digits > 0 && text.size == 1 && i < sizeof units / sizeof units[0]; i++)
        if (text.data[0] == (uint8_t)units[i].letter) {
            const uint64_t unit_us = (uint64_t)units[i].seconds * 1000000;
            *us_out = number > UINT64_MAX / unit_us ? UINT64_MAX : number * unit_us;
            return true;
        }
    return false;
}
