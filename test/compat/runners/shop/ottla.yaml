topics:
  - name: prices
  - name: prices.reply
env:
  SHOP_BROKERS: "{bootstrapServers}"
