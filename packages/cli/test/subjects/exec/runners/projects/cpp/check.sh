echo "starting three servers"
case $FAULT in
  slow) echo "error: no leader yet"; exit 1 ;;
  lost) echo "error: entry lost"; exit 1 ;;
esac
