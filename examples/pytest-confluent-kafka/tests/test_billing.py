def order(key, price, quantity=1):
    return {"key": key, "value": {"items": [{"price": price, "quantity": quantity}]}}


def test_an_order_gets_an_invoice(kafka):
    kafka.produce("orders", [order("order-1", price=4, quantity=3)])

    [invoice] = kafka.records("invoices", at_least=1)
    assert invoice["key"] == "order-1"
    assert invoice["value"] == {"total": 12}


def test_an_unreadable_order_is_rejected_and_gets_no_invoice(kafka):
    kafka.produce("orders", [{"key": "order-2", "value": "not JSON"}])

    # With a lag of 0, the application has handled every order. That is how to test that something does not happen.
    kafka.wait_for(group="billing", lag=0)
    assert kafka.records("invoices") == []
    [rejected] = kafka.records("rejected-orders")
    assert rejected["value"] == "not JSON"
    assert rejected["headers"] == {"error": "JSONDecodeError"}


def test_an_invoice_is_written_once_although_the_response_is_lost(kafka):
    # The broker stores the invoice and then closes the connection, so the producer sends the invoice again.
    fault = kafka.fault(api="Produce", topic="invoices", when="after", disconnect=True)
    kafka.produce("orders", [order("order-3", price=5)])

    kafka.wait_for(group="billing", lag=0)
    assert kafka.hits(fault) == 1
    assert [invoice["value"] for invoice in kafka.records("invoices")] == [{"total": 5}]
