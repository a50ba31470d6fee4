name: starling
services:
  starling:
    image: localhost/starling:dev
    container_name: starling
    network_mode: host
    cap_drop: [ALL]
    cap_add: [NET_RAW, NET_ADMIN]
    security_opt: [no-new-privileges]
    read_only: true
    init: true
    volumes:
      - /etc/starling:/etc/starling:ro
      - /run/starling:/run/starling
      - /var/lib/starling:/var/lib/starling
    environment:
      STARLING_CONTROL_DIR: /run/starling/control
      STARLING_STATE_DIR: /var/lib/starling
      STARLING_RESTART_GRACE: 30s
    stop_signal: SIGUSR1 # keeps the IPs
    stop_grace_period: 45s
    restart: always # unless-stopped would not start after starling-compose.service
    healthcheck:
      test: [CMD, starling, status]
      start_period: 30s
    logging: {driver: local} # rotates
