name: Prepare
description: Installs what the tests need in the job's Debian container, with cached tools.

runs:
  using: composite
  steps:
    - name: Trust the checkout and install micromamba
      shell: bash
      env:
        RELEASE: https://github.com/mamba-org/micromamba-releases/releases/download/2.9.0-0
        SHA256: 366cd9cd8be14df1ab8ed50352a82111082a36686b2d389fdb79a92c3fafb3e3
      run: |
        # Another user owns the checkout, and some tests run Git with another home directory.
        git config --system --add safe.directory "$GITHUB_WORKSPACE"
        curl -fsSL --retry 3 -o /usr/local/bin/micromamba "$RELEASE/micromamba-linux-64"
        sha256sum --check <<<"$SHA256  /usr/local/bin/micromamba"
        chmod +x /usr/local/bin/micromamba
    # The profile attaches by path, so it would also confine /usr/sbin/mysqld in the test pods.
    - name: Unload the runner's AppArmor profile for MySQL
      shell: bash
      run: |
        # Not at /sys/kernel/security, where containerd would find it and apply its own profile.
        security=$(mktemp -d)
        mount -t securityfs securityfs "$security"
        trap 'umount "$security"' EXIT
        if grep -qs '^/usr/sbin/mysqld ' "$security/apparmor/profiles"; then
          printf /usr/sbin/mysqld >"$security/apparmor/.remove"
        fi
    # A cache is found only with the compression that saved it, so zstd must be there for both steps.
    - name: Install zstd
      shell: bash
      run: apt-get update -qq && apt-get install -y -qq --no-install-recommends zstd
    - uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      id: tools
      with:
        path: ~/.cache/radondb-mysql
        key: tools-${{ hashFiles('.ci/install', 'lib/binaries/src/**', 'lib/binaries/kube/**', 'lib/binaries/*.lock.json') }}
    - run: .ci/install
      shell: bash
    # The tools are saved before the tests, so that a failed test does not cost another build.
    - if: steps.tools.outputs.cache-hit != 'true'
      uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        path: ~/.cache/radondb-mysql
        key: ${{ steps.tools.outputs.cache-primary-key }}
    - name: Free the disk space of the builds
      run: go clean -cache -modcache
      shell: bash
