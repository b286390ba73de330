package attendees

import gatewayv1 "pinfold/proto/pinfold/gateway/v1"

// UnusedColumn is a column that was not read.
type UnusedColumn struct {
	Number int    `json:"number"`
	Header string `json:"header"`
	// Samples has up to three of the values, except those that may be a ticket's secret.
	Samples []string `json:"samples,omitempty"`
	// Values has all distinct values, if there are so few that the column could be a status.
	Values []ColumnValue `json:"values,omitempty"`
}

// ColumnValue is one of a column's distinct values.
type ColumnValue struct {
	Value string `json:"value"`
	Rows  int    `json:"rows"`
}

// Proto returns the gateway's form of the column.
func (c UnusedColumn) Proto() *gatewayv1.UnusedColumn {
	return gatewayv1.UnusedColumn_builder{Number: uint32(c.Number), Header: c.Header, Samples: c.Samples, Values: ValueProtos(c.Values)}.Build()
}

// ValueProtos returns the gateway's form of the values.
func ValueProtos(values []ColumnValue) (all []*gatewayv1.ColumnValue) {
	for _, v := range values {
		all = append(all, gatewayv1.ColumnValue_builder{Value: v.Value, Rows: uint32(v.Rows)}.Build())
	}
	return all
}
