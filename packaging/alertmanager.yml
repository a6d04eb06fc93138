# The image's default: alerts are shown and nobody is notified. Mount your own file at this path.
route:
  receiver: default

receivers:
  - name: default
