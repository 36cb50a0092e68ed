package pawl

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"fmt"
)

// An attempt first inserts its key. The database makes an overlapping attempt wait for that row, so
// only one of them does the work. A savepoint removes the key and the writes together, even if the
// caller ignores the error and commits.
const (
	claimSQL = "insert into pawl_results (step_key, digest, attempt) values ($1, $2, $3) " +
		"on conflict (step_key) do nothing"
	readSQL  = "select digest, attempt, result from pawl_results where step_key = $1"
	storeSQL = "update pawl_results set result = $1 where step_key = $2"
)

// Once calls work unless an attempt of this step has committed, and returns the stored result. That
// passes through JSON in every attempt. The error is a [*StepError] if the step's key was used with
// other arguments.
//
// tx belongs to PostgreSQL or SQLite, and work must write through it. The caller commits it, with a
// row of the table pawl_results. Calls to other services are not covered.
func Once[Input, Output any](
	ctx context.Context, tx *sql.Tx, step Step[Input], work func() (Output, error),
) (output Output, err error) {
	own, err := claimOf(step)
	if err != nil {
		return output, err
	}
	if _, err := tx.ExecContext(ctx, "savepoint pawl_once"); err != nil {
		return output, err
	}

	isReleased := false
	defer func() {
		if !isReleased { // The whole transaction is lost if this fails.
			_, _ = tx.Exec("rollback to savepoint pawl_once")
			_, _ = tx.Exec("release savepoint pawl_once")
		}
	}()

	text, err := own.run(ctx, tx, func() (any, error) {
		result, err := work()
		return &result, err
	})
	if err != nil {
		return output, err
	}
	if err := decodePayload(text, &output); err != nil {
		return output, fmt.Errorf("pawl: the stored result does not match its type: %w", err)
	}

	_, err = tx.ExecContext(ctx, "release savepoint pawl_once")
	isReleased = err == nil
	return output, err
}

// claim is a row of pawl_results, without its result.
type claim struct{ key, digest, attempt string }

// claimOf must keep the formula of the digest, because stored rows depend on it.
func claimOf[Input any](step Step[Input]) (claim, error) {
	var arguments any = step.Input // A test has constructed the step.
	if step.arguments != nil {
		arguments = step.arguments
	}

	// A second pass sorts the members of objects.
	var data any
	text, err := encode([]any{step.Type, arguments})
	if err == nil {
		err = decode(text, &data)
	}
	if err == nil {
		text, err = encode(data)
	}

	digest := fmt.Sprintf("%x", sha256.Sum256(text))
	return claim{step.IdempotencyKey, digest, fmt.Sprintf("%d %s", step.Attempt, step.Fence)}, err
}

// run returns the JSON of the new or the stored result.
func (c claim) run(ctx context.Context, tx *sql.Tx, work func() (any, error)) ([]byte, error) {
	inserted, err := tx.ExecContext(ctx, claimSQL, c.key, c.digest, c.attempt)
	if err != nil {
		return nil, err
	}
	count, err := inserted.RowsAffected()
	if err != nil {
		return nil, err
	}
	if count == 0 {
		return c.storedResult(ctx, tx)
	}

	result, err := work()
	if err != nil {
		return nil, err
	}
	text, err := encode(result)
	if err != nil {
		return nil, fmt.Errorf("pawl: the result cannot be serialised: %w", err)
	}

	_, err = tx.ExecContext(ctx, storeSQL, string(text), c.key)
	return text, err
}

func (c claim) storedResult(ctx context.Context, tx *sql.Tx) (result []byte, err error) {
	var digest, attempt, problem string
	switch err := tx.QueryRowContext(ctx, readSQL, c.key).Scan(&digest, &attempt, &result); {
	case err != nil:
		return nil, err
	case digest != c.digest:
		problem = "an earlier attempt committed with other values"
	case attempt == c.attempt:
		problem = "this attempt has already done other work"
	case result == nil:
		problem = "an earlier attempt committed in the middle of its work"
	default:
		return result, nil
	}

	return nil, &StepError{
		Title: "Key already used", NonRetryable: true, Effect: EffectUnknown,
		Detail: problem + " under the idempotency key " + c.key + "; this call wrote nothing; " +
			"check the database, and skip the task if its work is done",
	}
}
