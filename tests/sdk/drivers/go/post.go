package main

import (
	"io"
	"math"
	"net/http"

	"pawl.example/pawl"
)

// post calls a service, and reports what its answer says about the effect.
func post(url, key string) (any, error) {
	request, err := http.NewRequest(http.MethodPost, url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Idempotency-Key", key)
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if _, err := io.ReadAll(response.Body); err != nil {
		return nil, err
	}

	switch status := response.StatusCode; status {
	case http.StatusCreated:
		return object{}, nil
	case http.StatusAccepted:
		return math.NaN(), nil
	case http.StatusNonAuthoritativeInfo:
		return nil, &pawl.StepError{Effect: pawl.EffectDone}
	case http.StatusPaymentRequired:
		return nil, &pawl.StepError{Status: status, Effect: pawl.EffectNone, NonRetryable: true}
	case http.StatusForbidden:
		return nil, &pawl.StepError{Status: status, Effect: pawl.EffectNone, Temporary: true}
	case http.StatusConflict:
		return nil, &pawl.StepError{Status: status, Effect: pawl.EffectUnknown, Temporary: true}
	}
	panic(response.Status)
}
