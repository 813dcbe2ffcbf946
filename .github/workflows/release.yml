name: release
on:
  push:
    tags: ['v*']
  # By hand and once a week, it builds, installs and starts everything, and publishes nothing.
  workflow_dispatch:
  schedule:
    - cron: '17 3 * * 1'
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/test.yml
  test-full:
    uses: ./.github/workflows/test-full.yml
  build:
    strategy:
      fail-fast: false
      matrix:
        # Each builds for both processors.
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm ci
      - run: npm run build
      - if: runner.os == 'Linux'
        run: sudo apt-get update -q && sudo apt-get install -qy --no-install-recommends rpm
      # Certificates that the project does not have arrive as empty texts, and are left out.
      - run: node packaging/build-installers.mjs
        env:
          CSC_LINK: ${{ runner.os == 'macOS' && secrets.MAC_CERTIFICATE || '' }}
          CSC_KEY_PASSWORD: ${{ runner.os == 'macOS' && secrets.MAC_CERTIFICATE_PASSWORD || '' }}
          APPLE_ID: ${{ secrets.APPLE_ID }}
          APPLE_APP_SPECIFIC_PASSWORD: ${{ secrets.APPLE_APP_SPECIFIC_PASSWORD }}
          APPLE_TEAM_ID: ${{ secrets.APPLE_TEAM_ID }}
          WIN_CSC_LINK: ${{ secrets.WINDOWS_CERTIFICATE }}
          WIN_CSC_KEY_PASSWORD: ${{ secrets.WINDOWS_CERTIFICATE_PASSWORD }}
      - uses: actions/upload-artifact@v4
        with:
          name: installers-${{ runner.os }}
          if-no-files-found: error
          path: |
            dist/*.AppImage
            dist/*.deb
            dist/*.rpm
            dist/*.dmg
            dist/*.zip
            dist/*.exe
            dist/latest*.yml
            dist/*.cdx.json
            dist/SHA256SUMS-*
  # On machines that have built nothing, so that whatever an installer forgets is missing.
  install:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, system: Linux, container: 'debian:12' }
          - { os: ubuntu-24.04-arm, system: Linux, container: 'debian:12' }
          - { os: ubuntu-latest, system: Linux, container: 'fedora:latest' }
          - { os: ubuntu-24.04-arm, system: Linux, container: 'fedora:latest' }
          - { os: macos-latest, system: macOS }
          - { os: macos-15-intel, system: macOS }
          - { os: windows-latest, system: Windows }
          - { os: windows-11-arm, system: Windows }
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/download-artifact@v4
        with:
          name: installers-${{ matrix.system }}
          path: dist
      - if: matrix.container == 'debian:12'
        run: apt-get update -q && apt-get install -qy --no-install-recommends xvfb xauth
      - if: matrix.container == 'fedora:latest'
        run: dnf install -qy xorg-x11-server-Xvfb xauth which
      - run: ${{ matrix.system == 'Linux' && 'xvfb-run -a' || '' }} node packaging/try-installation.mjs dist
  # One machine builds the wheels and the jars of every platform, with official Node builds whose checksums it verifies.
  packages:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - run: npm run package:python -- --release
      - run: npm run package:jvm -- --release
      - run: pipx run twine==7.0.0 check --strict dist/*.whl
      - run: sha256sum *.whl *-maven.zip > SHA256SUMS-packages
        working-directory: dist
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          if-no-files-found: error
          path: |
            dist/*.whl
            dist/*-maven.zip
            dist/SHA256SUMS-packages
  try-packages:
    needs: packages
    strategy:
      fail-fast: false
      matrix:
        include:
          # The oldest versions that the wheel supports.
          - { os: ubuntu-22.04, python: '3.10', pytest: 'pytest==7.0.1' }
          - { os: ubuntu-24.04-arm }
          - { os: macos-latest }
          - { os: macos-15-intel }
          - { os: windows-latest }
          - { os: windows-11-arm }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: ${{ matrix.python || '3.x' }}
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: dist
      # pip chooses the wheel by its tag.
      - run: python -m pip install --no-index --pre --find-links dist brokerbench
      - run: python -m pip install ${{ matrix.pytest || 'pytest' }}
      - run: python -m pytest test/python/test_cluster.py
      - uses: actions/setup-java@v4
        with:
          distribution: microsoft
          java-version: 17
      # The library chooses its runtime among those of all platforms.
      - run: jar xf dist/*-maven.zip && mkdir jars && cp org/brokerbench/*/*/*.jar jars
      - run: java -cp 'jars/*' test/jvm/plain/Probe.java
  publish:
    needs: [test, test-full, install, try-packages]
    if: github.ref_type == 'tag'
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          path: installers
          merge-multiple: true
      - run: gh release create "$TAG" installers/* --repo "$REPOSITORY" --title "Brokerbench ${TAG#v}" --generate-notes --prerelease="$IS_EARLY"
        env:
          # Programs update to the latest release, which must not be one such as v1.0.0-beta.1.
          IS_EARLY: ${{ contains(github.ref_name, '-') }}
          GH_TOKEN: ${{ github.token }}
          REPOSITORY: ${{ github.repository }}
          TAG: ${{ github.ref_name }}
