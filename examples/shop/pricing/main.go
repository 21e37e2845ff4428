// Pricing answers requests for prices. It sells milk only while the sensor says that the fridge is cold.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os/signal"
	"strconv"
	"sync/atomic"
	"syscall"

	"nexusd.io/nexusd"
)

const (
	maxFridgeCelsius = 8
	maxQuantity      = 1000
)

var centsByItem = map[string]int{"apple": 40, "bread": 250, "milk": 120}

type pricing struct{ isFridgeCold atomic.Bool }

// onTemperature takes an empty payload for an unknown temperature: it is the will of the sensor.
func (p *pricing) onTemperature(_ context.Context, reading *nexusd.Delivery) error {
	celsius, err := strconv.ParseFloat(string(reading.Payload), 64)
	p.isFridgeCold.Store(err == nil && celsius <= maxFridgeCelsius)
	return nil
}

// quote replies with the total in cents. The requester gets the text of an error.
func (p *pricing) quote(_ context.Context, request *nexusd.Delivery) (nexusd.Message, error) {
	var cart struct {
		Item     string
		Quantity int
	}
	if err := request.JSON(&cart); err != nil {
		return nexusd.Message{}, err
	}
	cents, isKnown := centsByItem[cart.Item]
	switch {
	case !isKnown:
		return nexusd.Message{}, fmt.Errorf("%q is not for sale; choose apple, bread or milk", cart.Item)
	case cart.Quantity < 1 || cart.Quantity > maxQuantity:
		return nexusd.Message{}, fmt.Errorf("the quantity is %d; it must be 1 to %d", cart.Quantity, maxQuantity)
	case cart.Item == "milk" && !p.isFridgeCold.Load():
		return nexusd.Message{}, errors.New("the fridge is not known to be cold; try again later")
	}
	return nexusd.Message{Payload: []byte(strconv.Itoa(cents * cart.Quantity))}, nil
}

func run(ctx context.Context) error {
	client, err := nexusd.New(nexusd.Config{ClientID: "pricing"})
	if err != nil {
		return err
	}
	defer client.Close()
	var p pricing
	// Every replica follows the temperature, and a new one begins with the retained reading.
	if _, err := client.Handle(ctx, "sensors/fridge/celsius", p.onTemperature, nexusd.Retained()); err != nil {
		return err
	}
	// One replica answers each request.
	quotes, err := client.Respond(ctx, "prices/quote", p.quote, nexusd.Group("pricing"), nexusd.Concurrency(8))
	if err != nil {
		return err
	}
	if err := quotes.Wait(ctx); ctx.Err() == nil {
		return err
	}
	return client.Drain(context.Background())
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := run(ctx); err != nil {
		log.Fatal(err)
	}
}
