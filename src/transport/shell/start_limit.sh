# systemd refuses to start a unit that was started too often (systemd.unit(5), StartLimitBurst=). A plan cannot tell: the
# unit need not be `failed`, and one in a crash loop can reach the limit at any moment.

# reset_and_start VERB UNIT   VERB is start or restart
reset_and_start() {
  # This fails for a unit that is not loaded, which has no counter.
  systemctl reset-failed -- "$2" 2>/dev/null || true
  systemctl "$1" -- "$2"
}
