package pawl

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"os"
)

// An attempt first inserts its key. The database makes an overlapping attempt wait for that row, so
// only one of them does the work. The helper owns the transaction, so that no handler can return
// its result without a commit. tests/sdk/transactions/README.md explains the statements.
const (
	readSQL        = "select digest, attempt, result from pawl_results where step_key = $1"
	sqliteClaimSQL = "insert into pawl_results (step_key, digest, attempt) values ($1, $2, $3) " +
		"on conflict (step_key) do nothing"
	sqliteStoreSQL = "update pawl_results set result = $1 where step_key = $2"

	claimSQL = `
with previous as (
  select current_setting('lock_timeout') as wait,
    current_setting('idle_in_transaction_session_timeout') as idle,
    nullif($4, '')::int * interval '1 ms' as timeout
), bounded as (
  select set_config('lock_timeout', ceil(1000 * extract(epoch from
      least(coalesce(nullif(wait::interval, '0'), '5 s'), timeout * 0.75)))::text, true),
    set_config('idle_in_transaction_session_timeout', ceil(1000 * extract(epoch from
      coalesce(least(nullif(idle::interval, '0'), timeout), '0')))::text, true)
  from previous
)
insert into pawl_results (step_key, digest, attempt)
select $1, $2, $3 from bounded
on conflict (step_key) do nothing
returning set_config('lock_timeout', (select wait from previous), true),
  pg_try_advisory_xact_lock_shared(1885435756, hashtext(step_key))`
	storeSQL = `
insert into pawl_results (step_key, digest, attempt, result)
values ($1, $2, $3, $4)
on conflict (step_key) do update set result = excluded.result`
	blockerSQL = `
select coalesce(min(concat_ws(', ', 'the PostgreSQL session ' || pid, host(client_addr),
  nullif(application_name, ''), state)), 'another transaction') as blocker
from pg_locks join pg_stat_activity using (pid)
where locktype = 'advisory' and datname = current_database()
  and classid = 1885435756 and objid = hashtext($1)::oid`

	sqlStateLockTimeout = "55P03"
)

// Once commits work unless an attempt of this step has done so, and returns the stored result. That
// passes through JSON in every attempt. The error is a [*StepError] if the step's key was used with
// other arguments, or another attempt holds it for too long.
//
// db belongs to PostgreSQL or SQLite. Once begins a transaction, through which work must write, and
// commits it with a row of the table pawl_results. Calls to other services are not covered.
func Once[Input, Output any](
	ctx context.Context, db SQLDatabase, step Step[Input], work func(*sql.Tx) (Output, error),
) (Output, error) {
	begin := func() (*sql.Tx, transaction, error) {
		tx, err := db.BeginTx(ctx, nil)
		return tx, sqlTransaction{tx}, err
	}
	return onceIn(ctx, begin, step, work)
}

// OncePgx is [Once] for a pool or a connection of pgx.
func OncePgx[Tx PgxTx[Rows], Rows PgxRows, Input, Output any](
	ctx context.Context, db PgxDatabase[Tx], step Step[Input], work func(Tx) (Output, error),
) (output Output, err error) {
	if _, isTransaction := db.(PgxTx[Rows]); isTransaction { // Its Begin only sets a savepoint.
		return output, &StepError{
			Type: "configuration", NonRetryable: true, Effect: EffectUnknown,
			Detail: "OncePgx begins and commits its own transaction; pass the pool",
		}
	}

	begin := func() (Tx, transaction, error) {
		tx, err := db.Begin(ctx)
		return tx, pgxTransaction[Rows]{tx}, err
	}
	return onceIn(ctx, begin, step, work)
}

func onceIn[Tx, Input, Output any](
	ctx context.Context, begin func() (Tx, transaction, error), step Step[Input],
	work func(Tx) (Output, error),
) (Output, error) {
	var none, output Output
	own, err := claimOf(step)
	if err != nil {
		return none, err
	}

	err = inTransaction(ctx, begin, func(handle Tx, tx transaction) error {
		call := onceCall{claim: own, step: step.StepInfo, tx: tx}
		text, err := call.resultOf(ctx, func() (any, error) {
			result, err := work(handle)
			if err == nil { // A retry would return a partial result.
				err = step.checkNotStopped()
			}
			return &result, err
		})
		if err != nil {
			return err
		}
		if err := decodePayload(text, &output); err != nil {
			return fmt.Errorf("pawl: the stored result does not match its type: %w", err)
		}
		return nil
	})

	if err == errKeyLocked {
		err = inTransaction(ctx, begin, func(_ Tx, tx transaction) error {
			return onceCall{claim: own, tx: tx}.lockedError(ctx)
		})
	}
	if err != nil {
		return none, err
	}
	return output, nil
}

// errKeyLocked leaves the transaction, because PostgreSQL answers no query until it is rolled back.
var errKeyLocked = errors.New("pawl: the key is locked")

// inTransaction rolls back after an error, a panic or runtime.Goexit. The drivers return an error
// if PostgreSQL answers the commit with a rollback.
func inTransaction[Tx any](
	ctx context.Context, begin func() (Tx, transaction, error), f func(Tx, transaction) error,
) error {
	handle, tx, err := begin()
	if err != nil {
		return err
	}
	defer tx.rollback(context.WithoutCancel(ctx))

	if err := f(handle, tx); err != nil {
		return err
	}
	return tx.commit(ctx)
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

// onceCall runs the statements of one call of Once.
type onceCall struct {
	claim
	step     StepInfo
	tx       transaction
	isSQLite bool
}

// resultOf returns the JSON of the stored result, or else of that of work.
func (c onceCall) resultOf(ctx context.Context, work func() (any, error)) (_ []byte, err error) {
	if c.isSQLite, err = c.tx.isSQLite(ctx); err != nil {
		return nil, err
	}
	isInserted, err := c.insertKey(ctx)
	if err != nil {
		return nil, err
	}
	if !isInserted {
		return c.storedResult(ctx)
	}

	result, err := work()
	if err != nil {
		return nil, err
	}
	return c.store(ctx, result)
}

func (c onceCall) insertKey(ctx context.Context) (isInserted bool, err error) {
	if _, err := c.tx.exec(ctx, "savepoint pawl_once"); err != nil {
		return false, err
	}

	var count int64
	if c.isSQLite {
		count, err = c.tx.exec(ctx, sqliteClaimSQL, c.key, c.digest, c.attempt)
	} else {
		count, err = c.tx.exec(ctx, claimSQL, c.key, c.digest, c.attempt, c.timeout())
	}

	var coded interface{ SQLState() string }
	if errors.As(err, &coded) && coded.SQLState() == sqlStateLockTimeout {
		return false, errKeyLocked
	}
	return count == 1, err
}

func (c onceCall) timeout() string {
	switch assigned := c.step.assigned; {
	case assigned == nil || assigned.TimeoutMs == nil || *assigned.TimeoutMs > math.MaxInt32:
		return ""
	case *assigned.TimeoutMs < 1:
		return "1"
	default:
		return fmt.Sprint(*assigned.TimeoutMs)
	}
}

// store returns the JSON of the result.
func (c onceCall) store(ctx context.Context, result any) ([]byte, error) {
	text, err := encode(result)
	if err != nil {
		return nil, fmt.Errorf("pawl: the result cannot be serialised: %w", err)
	}
	if err := c.injectRollback(); err != nil {
		return nil, err
	}

	// This fails if the work has ended the transaction.
	if _, err := c.tx.exec(ctx, "release savepoint pawl_once"); err != nil {
		return nil, err
	}
	if c.isSQLite {
		_, err = c.tx.exec(ctx, sqliteStoreSQL, string(text), c.key)
	} else {
		_, err = c.tx.exec(ctx, storeSQL, c.key, c.digest, c.attempt, string(text))
	}
	return text, err
}

// injectRollback is the fault rollback of pawl dev --chaos; see programs/cli/chaos/rollbacks.h.
func (c onceCall) injectRollback() error {
	directory, assigned := os.Getenv("PAWL_CHAOS_ROLLBACKS"), c.step.assigned
	if directory == "" || assigned == nil || assigned.AtMostOnce {
		return nil
	}

	path := fmt.Sprintf("%s/%s/%d", directory, c.step.Run, assigned.Number)
	marker, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil
	}
	defer marker.Close()
	if _, err := marker.WriteString(c.step.Fence); err != nil {
		return nil
	}
	return &StepError{
		Status: 503, Effect: EffectUnknown,
		Detail: "a chaos test has rolled back the work on purpose",
	}
}

func (c onceCall) lockedError(ctx context.Context) error {
	var blocker string
	if err := c.tx.scan(ctx, blockerSQL, c.key, &blocker); err != nil {
		return err
	}
	return &StepError{
		Title: "Key locked", Status: 503, Effect: EffectUnknown,
		Detail: "the idempotency key " + c.key + " is locked by " + blocker + "; this call wrote " +
			"nothing; if that worker is frozen, end its session with pg_terminate_backend",
	}
}

func (c onceCall) storedResult(ctx context.Context) (result []byte, err error) {
	var digest, attempt, problem string
	switch err := c.tx.scan(ctx, readSQL, c.key, &digest, &attempt, &result); {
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
