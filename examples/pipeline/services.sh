#!/bin/sh
# The stock and payment services, as one step program for pawl run.
input=$(cat)
order=$(printf %s "$input" | jq -r .order)
case $PAWL_TYPE in
stock.reserve) echo "reserved the stock of order $order" >&2 ;;
stock.release) echo "released the stock of order $order" >&2 ;;
payment.refund) echo "refunded order $order" >&2 ;;
payment.charge)
    if [ "$(printf %s "$input" | jq -r .card)" = declined ]; then
        echo '{"type": "https://example.com/declined", "detail": "the card was declined"}'
        exit 65
    fi
    printf %s "$input" | jq '{payment: "payment-\(.order)"}'
    ;;
esac
