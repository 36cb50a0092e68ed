package main

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"gorm.io/driver/postgres"
	"gorm.io/gorm"

	"pawl.example/pawl"
)

type Entry struct {
	Entry  string
	Amount int
}

func bookInGorm(session *gorm.DB, amount int) (Receipt, error) {
	row := Entry{fmt.Sprint(time.Now().UnixNano()), amount}
	err := session.Create(&row).Error
	if err == nil && amount < 0 {
		err = errNegative
	}
	return Receipt{row.Entry}, err
}

func depositInGorm(ctx context.Context, step pawl.Step[Deposit]) (Receipt, error) {
	orm, err := gorm.Open(postgres.New(postgres.Config{Conn: db}))
	if err != nil {
		return Receipt{}, err
	}

	return pawl.Once(ctx, db, step, func(tx *sql.Tx) (Receipt, error) {
		session := orm.WithContext(ctx)
		session.Statement.ConnPool = tx
		return bookInGorm(session, step.Input.Amount)
	})
}
