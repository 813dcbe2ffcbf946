// Takes the pictures of the manual from the running product: `npm run pictures`, or `npm run pictures -- lag keys` for some of them.
import { spawnSync } from 'node:child_process'
import { ensureBuild, ensureDependencies, fail } from '../../src-main/setup/steps.mjs'
import { runTool } from '../helpers/project/run-tool.mjs'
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

const env = { ...process.env, CHROME_PATH: chromium.path }
process.exit(await runTool('test/pictures/take-pictures.ts', process.argv.slice(2), env))
