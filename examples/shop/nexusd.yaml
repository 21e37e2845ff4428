# The two nodes of ./run.
cluster:
  id: shop
data:
  # Each run begins with an empty shop.
  dir: memory
jobs:
  # Orders wait for billing, and failed ones for a repair, also while no worker runs.
  groups:
    - billing/orders/placed
    - repair/failed/orders
    - reminders/reminders/due
