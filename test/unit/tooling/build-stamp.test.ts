import { rmSync, statSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { build, type Plugin } from 'vite'
import { expect, it } from 'vitest'
import { trackInputs } from '../../../packaging/build-plugins.ts'
import { BuildStamp } from '../../../src-main/setup/build-stamp.mjs'
import { createProject } from '../../helpers/fakes/fake-project.ts'

const files = {
  'ui/index.html': '<link rel="icon" href="../icon.svg"><script type="module" src="./main.ts"></script>',
  'ui/main.ts': "void import('../anywhere/lazy.ts')",
  'anywhere/lazy.ts': 'alert(1)',
  'anywhere/unused.ts': '',
  'anywhere/tsconfig.json': '{}',
  'icon.svg': '<svg/>',
  'package-lock.json': '{}',
}

function setUp() {
  const { root, write } = createProject(files)
  /** File times are coarser than the clock, by a few milliseconds. */
  const passFileTime = (nowMs = Date.now()) => {
    do write('clock', 'tick')
    while (statSync(join(root, 'clock')).ctimeMs <= nowMs + 1)
  }
  async function bundle(plugin?: Plugin) {
    passFileTime()
    const { collect, stamp } = trackInputs('renderer', 'out', root)
    const plugins = [plugin, collect, stamp]
    await build({ configFile: false, logLevel: 'silent', root: join(root, 'ui'), plugins, build: { assetsInlineLimit: 0 } })
    passFileTime()
  }
  return { root, write, bundle, passFileTime, stamp: new BuildStamp(root, 'renderer') }
}

it('a build is outdated exactly while a file that it has read differs', async () => {
  const { root, write, bundle, passFileTime, stamp } = setUp()
  expect(stamp.isCurrent()).toBe(false)
  await bundle()
  for (const [path, text] of Object.entries(files)) {
    write(path, `${text} `)
    // As after copying an old file into place.
    utimesSync(join(root, path), 1, 1)
    expect(stamp.isCurrent(), path).toBe(path === 'anywhere/unused.ts')
    write(path, text)
    expect(stamp.isCurrent(), path).toBe(true)
    passFileTime()
  }
  rmSync(join(root, 'anywhere/lazy.ts'))
  expect(stamp.isCurrent()).toBe(false)
})

it('a file that is edited during the build leaves it outdated', async () => {
  const { write, bundle, passFileTime, stamp } = setUp()
  const renderStart = () => {
    passFileTime()
    write('anywhere/lazy.ts', 'alert(2)')
  }
  await bundle({ name: 'edit', renderStart })
  expect(stamp.isCurrent()).toBe(false)
})

it('a build that fails for a missing package is outdated', async () => {
  const { write, bundle, stamp } = setUp()
  write('anywhere/lazy.ts', "import 'not-installed'")
  await expect(bundle()).rejects.toThrow('failed to resolve import')
  expect(stamp.isCurrent()).toBe(false)
})
