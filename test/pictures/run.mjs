// Takes the pictures of the manual from the running product: `npm run pictures`, or `npm run pictures -- lag keys` for some of them.
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { ensureBuild, ensureDependencies, fail, projectFolder } from '../../src-main/setup/steps.mjs'
import { findChromium } from '../setup/requirements.mjs'

const say = text => process.stderr.write(`${text}\n`)
/** macOS and Windows have no `fc-list`, and come with these fonts. */
const lacksFont = pattern => spawnSync('fc-list', [pattern], { encoding: 'utf8' }).stdout === ''

if (spawnSync('pngquant', ['--version']).error) fail('Install pngquant first: it makes the pictures a third of their size.')
if (lacksFont(':lang=ja') || lacksFont(':lang=und-zsye'))
  fail(
    'Install fonts for Japanese and emoji first, such as fonts-noto-cjk and fonts-noto-color-emoji: the sample shop uses both.',
  )
ensureDependencies(say)
ensureBuild(say)
const chromium = findChromium(say)
if (!chromium.path) fail(`No pictures were taken: ${chromium.reason}.`)

// At the same depth as the folders of test/helpers, whose files find the project relative to their own folder.
const outDir = join(projectFolder, 'node_modules', '.cache', 'pictures')
const { build } = await import('vite')
await build({
  root: projectFolder,
  configFile: false,
  logLevel: 'warn',
  build: {
    ssr: 'test/pictures/take-pictures.ts',
    outDir,
    emptyOutDir: false,
    minify: false,
    target: 'node20',
    rollupOptions: { output: { entryFileNames: 'brokerbench-pictures.js' } },
  },
})
const { status } = spawnSync(process.execPath, [join(outDir, 'brokerbench-pictures.js'), ...process.argv.slice(2)], {
  stdio: 'inherit',
  env: { ...process.env, CHROME_PATH: chromium.path },
})
process.exit(status ?? 1)
