package pawl

import (
	"context"
	"database/sql"
)

// SQLDatabase is the part of [sql.DB] and [sql.Conn] that [Once] uses.
type SQLDatabase interface {
	BeginTx(ctx context.Context, options *sql.TxOptions) (*sql.Tx, error)
}

// PgxDatabase is the part of pgxpool.Pool and pgx.Conn that [OncePgx] uses.
type PgxDatabase[Tx any] interface {
	Begin(ctx context.Context) (Tx, error)
}

// PgxTx is the part of pgx.Tx that [OncePgx] uses.
type PgxTx[Rows PgxRows] interface {
	Query(ctx context.Context, sql string, args ...any) (Rows, error)
	Commit(ctx context.Context) error
	Rollback(ctx context.Context) error
}

// PgxRows is the part of pgx.Rows that [OncePgx] uses.
type PgxRows interface {
	Next() bool
	Scan(dest ...any) error
	Err() error
	Close()
}

// transaction runs the statements of Once through the library that has begun it.
type transaction interface {
	// exec returns the number of rows that a claim has inserted.
	exec(ctx context.Context, text string, values ...any) (int64, error)
	// scan reads the one row of a query.
	scan(ctx context.Context, text, key string, columns ...any) error
	isSQLite(ctx context.Context) (bool, error)
	commit(ctx context.Context) error
	// rollback does nothing after a commit.
	rollback(ctx context.Context)
}

type sqlTransaction struct{ tx *sql.Tx }

func (t sqlTransaction) exec(ctx context.Context, text string, values ...any) (int64, error) {
	result, err := t.tx.ExecContext(ctx, text, values...)
	if err != nil || len(values) == 0 { // A driver need not count the rows of a savepoint.
		return 0, err
	}
	return result.RowsAffected()
}

func (t sqlTransaction) scan(ctx context.Context, text, key string, columns ...any) error {
	return t.tx.QueryRowContext(ctx, text, key).Scan(columns...)
}

// A transaction does not reveal its driver. SQLite truncates this number, and PostgreSQL rounds.
func (t sqlTransaction) isSQLite(ctx context.Context) (bool, error) {
	var number int
	err := t.tx.QueryRowContext(ctx, "select cast(1.5 as integer)").Scan(&number)
	return number == 1, err
}

func (t sqlTransaction) commit(context.Context) error { return t.tx.Commit() }

func (t sqlTransaction) rollback(context.Context) { _ = t.tx.Rollback() }

type pgxTransaction[Rows PgxRows] struct{ tx PgxTx[Rows] }

func (t pgxTransaction[Rows]) exec(
	ctx context.Context, text string, values ...any,
) (count int64, err error) {
	rows, err := t.tx.Query(ctx, text, values...)
	if err != nil {
		return 0, err
	}
	defer rows.Close()

	for rows.Next() {
		count++
	}
	return count, rows.Err()
}

func (t pgxTransaction[Rows]) scan(ctx context.Context, text, key string, columns ...any) error {
	rows, err := t.tx.Query(ctx, text, key)
	if err != nil {
		return err
	}
	defer rows.Close()

	if rows.Next() {
		return rows.Scan(columns...)
	}
	if err := rows.Err(); err != nil {
		return err
	}
	return sql.ErrNoRows
}

func (t pgxTransaction[Rows]) isSQLite(context.Context) (bool, error) { return false, nil }

func (t pgxTransaction[Rows]) commit(ctx context.Context) error { return t.tx.Commit(ctx) }

func (t pgxTransaction[Rows]) rollback(ctx context.Context) { _ = t.tx.Rollback(ctx) }
