# Posts the alerts into a group: see docs/guide/incoming-webhooks.md. A cluster that is down cannot tell you so, so give
# the critical alerts a second receiver, such as e-mail or a pager.
route:
  receiver: roost
  group_by: [alertname, cluster]
  group_wait: 10s
  group_interval: 1m

receivers:
  - name: roost
    slack_configs:
      # This file has the hook's address. With your proxy's name in it, it works while one node is down.
      - api_url_file: roost-hook-url
        send_resolved: true
        text: |-
          {{ range .Alerts }}{{ .Annotations.summary }}{{ if ne .Status $.Status }} (resolved){{ end }}
          {{ end }}
