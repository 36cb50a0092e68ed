/* A float reads back from any decimal between the midpoints to its two neighbours. The float and
 * both midpoints are scaled to integers of 18 or 19 digits, in exact arithmetic. Rounding and the
 * test for reading back then take only 64-bit operations. */
#include "proto/value/float_digits.h"

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

enum {
    FRACTION_BITS = DBL_MANT_DIG - 1,
    EXPONENT_MIN = DBL_MIN_EXP - DBL_MANT_DIG, /* of the lowest bit of a subnormal float */
    SCALED_DIGITS_MIN = DBL_DECIMAL_DIG + 1,
    LIMB_BITS = 32,
    LIMBS_MAX = 28,             /* 55 bits times 5^341, for the smallest float, are 847 bits */
    FIVES_PER_LIMB = 13,        /* 5^13 < 2^32 */
    LIMB_OF_FIVES = 1220703125, /* 5^13 */
};

/* A natural number, with its least significant limb first. */
struct natural {
    uint32_t limbs[LIMBS_MAX];
    int count;
};

/* A real number as its integer part. */
struct scaled {
    uint64_t floor;
    bool has_fraction;
};

static void natural_multiply(struct natural *number, uint32_t factor)
{
    uint64_t carry = 0;
    for (int i = 0; i < number->count; i++) {
        carry += (uint64_t)number->limbs[i] * factor;
        number->limbs[i] = (uint32_t)carry;
        carry >>= LIMB_BITS;
    }
    if (carry != 0) {
        assert(number->count < LIMBS_MAX);
        number->limbs[number->count++] = (uint32_t)carry;
    }
}

/* Divides by LIMB_OF_FIVES, and returns whether that leaves a remainder. A constant divisor
 * compiles to a multiplication, which is several times faster than a 64-bit division. */
static bool natural_divide(struct natural *number)
{
    assert(number->count > 0);
    uint64_t rest = 0;
    for (int i = number->count - 1; i >= 0; i--) {
        rest = rest << LIMB_BITS | number->limbs[i];
        number->limbs[i] = (uint32_t)(rest / LIMB_OF_FIVES);
        rest %= LIMB_OF_FIVES;
    }
    if (number->limbs[number->count - 1] == 0)
        number->count--;
    return rest != 0;
}

static uint64_t natural_limb(const struct natural *number, int index)
{
    /* `count` is at most LIMBS_MAX. NOLINTNEXTLINE(clang-analyzer-security.ArrayBound) */
    return index < number->count ? number->limbs[index] : 0;
}

/* Returns number / 2^bits, which must be below 2^64. */
static struct scaled natural_shift(const struct natural *number, int bits)
{
    const int first = bits / LIMB_BITS, offset = bits % LIMB_BITS;
    const uint64_t low = natural_limb(number, first);
    const uint64_t high =
        natural_limb(number, first + 2) << LIMB_BITS | natural_limb(number, first + 1);

    struct scaled result = {.floor = high << (LIMB_BITS - offset) | low >> offset,
                            .has_fraction = low >> offset << offset != low};
    for (int i = 0; i < first; i++)
        result.has_fraction |= natural_limb(number, i) != 0;
    return result;
}

/* Returns 5^exponent, or the highest power of five that fits into a limb. */
static uint32_t five_to(int exponent)
{
    static const uint32_t powers[FIVES_PER_LIMB + 1] = {
        1,     5,      25,      125,     625,      3125,      15625,
        78125, 390625, 1953125, 9765625, 48828125, 244140625, LIMB_OF_FIVES};
    return powers[exponent < FIVES_PER_LIMB ? exponent : FIVES_PER_LIMB];
}

/* Returns integer * 2^twos * 5^fives, which must be between 1 and 2^64. */
static struct scaled scale(uint64_t integer, int twos, int fives)
{
    struct natural number = {{(uint32_t)integer, (uint32_t)(integer >> LIMB_BITS)}, 2};
    bool has_remainder = false;

    /* The divisions round a negative exponent down, and further factors make up for that. */
    const int divisions = fives < 0 ? (FIVES_PER_LIMB - 1 - fives) / FIVES_PER_LIMB : 0;
    for (int left = fives + divisions * FIVES_PER_LIMB; left > 0; left -= FIVES_PER_LIMB)
        natural_multiply(&number, five_to(left));
    for (int left = twos; left > 0; left -= LIMB_BITS - 1)
        natural_multiply(&number, UINT32_C(1) << (left < LIMB_BITS ? left : LIMB_BITS - 1));

    for (int i = 0; i < divisions; i++)
        has_remainder |= natural_divide(&number);
    struct scaled result = natural_shift(&number, twos < 0 ? -twos : 0);
    result.has_fraction |= has_remainder;
    return result;
}

/* A float and the midpoints to its neighbours, each times 10^power. */
struct interval {
    struct scaled low, value, high;
    int power;
    bool includes_ends; /* a midpoint reads back as the float with the even significand */
};

/* Returns floor(log10(2^exponent)), for the exponents of a float64. */
static int decimal_exponent(int exponent)
{
    enum { LOG10_OF_2 = 78913, ONE = 1 << 18, BIAS = 324 }; /* keeps the dividend positive */
    return (exponent * LOG10_OF_2 + BIAS * ONE) / ONE - BIAS;
}

static struct interval interval_of(double real)
{
    uint64_t bits;
    memcpy(&bits, &real, sizeof bits);
    const uint64_t hidden_bit = UINT64_C(1) << FRACTION_BITS, fraction = bits & (hidden_bit - 1);
    const int biased = (int)(bits >> FRACTION_BITS);
    const uint64_t significand = biased > 0 ? hidden_bit | fraction : fraction;
    const int exponent = biased > 0 ? EXPONENT_MIN + biased - 1 : EXPONENT_MIN;

    const int highest_bit = exponent + 63 - __builtin_clzll(significand);
    const int power = SCALED_DIGITS_MIN - 1 - decimal_exponent(highest_bit);

    /* The unit is a quarter of the last bit: below a power of two, floats are twice as dense. */
    const uint64_t quarters = 4 * significand, below = fraction == 0 && biased > 1 ? 1 : 2;
    const int twos = exponent - 2 + power;
    return (struct interval){.low = scale(quarters - below, twos, power),
                             .value = scale(quarters, twos, power),
                             .high = scale(quarters + 2, twos, power),
                             .power = power,
                             .includes_ends = significand % 2 == 0};
}

static bool interval_contains(const struct interval *interval, uint64_t integer)
{
    const struct scaled low = interval->low, high = interval->high;
    if ((integer == low.floor && !low.has_fraction) ||
        (integer == high.floor && !high.has_fraction))
        return interval->includes_ends;
    return integer > low.floor && integer <= high.floor;
}

/* Returns value / unit, rounded to the nearest integer, and to the even one at a tie. */
static uint64_t quotient_rounded(struct scaled value, uint64_t unit)
{
    const uint64_t quotient = value.floor / unit, rest = value.floor % unit;
    if (rest != unit / 2)
        return quotient + (rest > unit / 2);
    return quotient + (value.has_fraction || quotient % 2 == 1);
}

/* Returns the digits of integer * 10^exponent. */
static struct float_digits digits_of(uint64_t integer, int exponent)
{
    struct float_digits result = {.count = 0};
    assert(integer > 0);
    for (; integer % 10000 == 0; integer /= 10000)
        exponent += 4;
    for (; integer % 10 == 0; integer /= 10)
        exponent++;

    for (uint64_t rest = integer; rest > 0; rest /= 10)
        result.count++;
    assert(result.count <= sizeof result.digits);
    for (size_t i = result.count; i > 0; i--, integer /= 10)
        result.digits[i - 1] = (char)('0' + integer % 10);
    result.point = exponent + (int)result.count;
    return result;
}

/* Returns the number of ten-thousandths that reads back as the float, or 0. Prices have one. It
 * has at most 15 digits, and no two such decimals read back as the same float. */
static uint64_t ten_thousandths_of(double real)
{
    /* The division rounds as reading does, unless the processor computes in a wider format. */
    if (FLT_EVAL_METHOD != 0 || real >= 1e11)
        return 0;

    const int64_t count = ((int64_t)(real * 2e4) + 1) / 2; /* the nearest */
    return (double)count / 1e4 == real ? (uint64_t)count : 0;
}

struct float_digits float_digits_of(double real)
{
    assert(real > 0 && real <= DBL_MAX);
    const uint64_t ten_thousandths = ten_thousandths_of(real);
    if (ten_thousandths > 0)
        return digits_of(ten_thousandths, -4);

    const struct interval interval = interval_of(real);
    const int count = SCALED_DIGITS_MIN + (interval.value.floor >= UINT64_C(1000000000000000000));

    /* 15 digits survive a normal float64, so a shorter text appears with zeros at its end. */
    int dropped = count - (real < DBL_MIN ? 1 : DBL_DIG);
    uint64_t unit = 1;
    for (int i = 0; i < dropped; i++)
        unit *= 10;

    for (;; dropped--, unit /= 10) {
        const uint64_t kept = quotient_rounded(interval.value, unit);
        if (count - dropped == DBL_DECIMAL_DIG || interval_contains(&interval, kept * unit))
            return digits_of(kept, dropped - interval.power);
    }
}
