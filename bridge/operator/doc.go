// Package operator declares the data that the engine and an operator's tools exchange, such as the
// state of a message or a route. The JSON forms are part of the admin API.
//
// The package has no logic, so a client of that API can use it without linking the code that sends messages.
package operator
