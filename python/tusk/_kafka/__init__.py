"""Kafka's topics as tables and streams, by confluent-kafka. The manual is docs/kafka.md."""

from tusk._tables import connectors

connectors.require("confluent-kafka")
