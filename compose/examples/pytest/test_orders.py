import pytest

from orders import create_tables, list_orders, place_order


@pytest.mark.parametrize("scenario", ["commit-answer-lost", "leader-kill"])
def test_an_order_is_stored_once(cluster, during, scenario):
    url = cluster["connectionString"]
    create_tables(url)
    with during(scenario):
        place_order(url, "book")
    assert list_orders(url) == ["book"]
