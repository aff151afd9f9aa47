def order(key, price, quantity=1):
    return {"key": key, "value": {"items": [{"price": price, "quantity": quantity}]}}


def test_an_order_gets_an_invoice(ottla):
    ottla.produce("orders", [order("order-1", price=4, quantity=3)])

    [invoice] = ottla.records("invoices", at_least=1)
    assert invoice.key == b"order-1"
    assert invoice.json() == {"total": 12}
    # Work that is still in progress would otherwise continue during the next test.
    ottla.wait_for(group="billing", lag=0)


def test_an_unreadable_order_is_rejected_and_gets_no_invoice(ottla):
    ottla.produce("orders", [{"key": "order-2", "value": "not JSON"}])

    # With a lag of 0, the application has handled every order. That is how to test that something does not happen.
    ottla.wait_for(group="billing", lag=0)
    assert ottla.records("invoices") == []
    [rejected] = ottla.records("rejected-orders")
    assert rejected.text() == "not JSON"
    assert rejected.headers == {"error": "JSONDecodeError"}


def test_an_invoice_is_written_once_although_the_response_is_lost(ottla):
    # The broker stores the invoice and then closes the connection, so the producer sends the invoice again.
    fault = ottla.fault(api="Produce", topic="invoices", when="after", disconnect=True)
    ottla.produce("orders", [order("order-3", price=5)])

    ottla.wait_for(group="billing", lag=0)
    assert fault.hits() == 1
    assert [invoice.json() for invoice in ottla.records("invoices")] == [{"total": 5}]
