import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { cp, mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { FailureError } from '../../contract/failure.ts'
import { manualFolder, manualIndex } from '../../shared/wording/manual-links.ts'
import { findOwnAppImage } from './installation.ts'

const topicNamePattern = /^[a-z0-9-]+$/

/**
 * Returns the `file:` URL of the manual, or of one help topic: a page's name or a finding's id. With `opensBrowser`, it also opens
 * that URL. `mainFolder` is the folder of the app's built entry points. Throws for an unknown topic.
 */
export async function openManual(mainFolder: string, topic: string | undefined, opensBrowser: boolean): Promise<string> {
  const installedFolder = findInstalledManual(mainFolder)
  const file = topic === undefined ? manualIndex : join('topics', `${topic}.html`)
  const isKnownTopic = topic === undefined || (topicNamePattern.test(topic) && existsSync(join(installedFolder, file)))
  if (!isKnownTopic) {
    const message = `the manual has no page or finding ${JSON.stringify(topic)}; "brokerbench help manual" opens its index`
    throw new FailureError({ code: 'NOT_FOUND', message })
  }
  const isAppImage = findOwnAppImage() !== undefined
  const folder = isAppImage ? await copyOutOfAppImage(installedFolder) : installedFolder
  const url = pathToFileURL(join(folder, file)).href
  if (opensBrowser) startBrowser(url)
  return url
}

/** Browsers cannot read Electron's archive `app.asar`, so the desktop app has its manual in the folder `app.asar.unpacked`. */
const findInstalledManual = (mainFolder: string): string =>
  join(mainFolder, '..', 'renderer', manualFolder).replace(/[\\/]app\.asar(?=[\\/])/, archive => `${archive}.unpacked`)

/** An AppImage is unmounted as soon as the command exits, so the browser needs a copy of the manual. */
async function copyOutOfAppImage(folder: string): Promise<string> {
  const copy = await mkdtemp(join(tmpdir(), 'brokerbench-manual-'))
  await cp(folder, copy, { recursive: true })
  return copy
}

const openers: Partial<Record<NodeJS.Platform, string>> = { win32: 'explorer.exe', darwin: 'open' }

function startBrowser(url: string): void {
  const { platform, env } = process
  // Without a display, xdg-open would start a text browser that nobody can see.
  if (platform === 'linux' && !env['DISPLAY'] && !env['WAYLAND_DISPLAY']) return
  const opener = openers[platform] ?? 'xdg-open'
  // If the opener is missing, the user still has the printed URL.
  spawn(opener, [url], { detached: true, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref()
}
