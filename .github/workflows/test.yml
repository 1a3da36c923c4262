name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: swift:6.3.1-bookworm
      # The tests mount disks, make namespaces, and leave orphans to be reaped.
      options: --privileged --init
      # A new loop device appears only in the /dev of the host.
      volumes: ["/dev:/dev"]
      # The image sets no locale, and the tests have only run with this one.
      env:
        LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # ./test installs MinIO and geckodriver with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v5
        with:
          name: reports
          path: .build/reports
          include-hidden-files: true
