name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The packages run on the Debian release that built them, or a newer one.
    container: swift:6.3.1-bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: ./start --packages binutils python3
      - run: dist/build
      - uses: actions/upload-artifact@v5
        with:
          name: packages
          path: dist/out
          if-no-files-found: error

  # Only this job may write, and it runs no code of Roost's dependencies.
  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: dist/out
      - run: dist/publish "$GITHUB_REPOSITORY" "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
