"""The thermometer of the fridge: an ordinary MQTT client that knows nothing of NexusD."""

import os
import random
import time

from paho.mqtt import client as mqtt

TOPIC = "sensors/fridge/celsius"
INTERVAL_S = 5


def main() -> None:
    host, port = os.environ.get("MQTT_ADDRESS", "localhost:1883").rsplit(":", 1)
    client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, client_id="fridge", protocol=mqtt.MQTTv5)
    # If the sensor dies, its will clears the retained reading, so that nobody relies on an old one.
    client.will_set(TOPIC, b"", qos=1, retain=True)
    client.connect_async(host, int(port))
    client.loop_start()
    while True:
        if client.is_connected():
            client.publish(TOPIC, f"{random.uniform(3, 5):.1f}", qos=1, retain=True)
            time.sleep(INTERVAL_S)
        else:
            time.sleep(0.1)


if __name__ == "__main__":
    main()
