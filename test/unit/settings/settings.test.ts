import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { defaultDataDirectory } from '../../../src-main/settings/directories.ts'
import { openSettings } from '../../../src-main/settings/settings.ts'

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

describe('settings', () => {
  it('are kept across a restart, readable only by their owner', () => {
    const path = join(folder, 'settings.json')
    openSettings(path, () => undefined).change({ theme: 'dark', timeZone: 'Europe/Berlin', window: { recent: '[1]', gone: 'x' } })
    const again = openSettings(path, () => undefined)
    expect(again.preferences()).toEqual({
      theme: 'dark',
      density: 'compact',
      timeZone: 'Europe/Berlin',
      window: { recent: '[1]', gone: 'x' },
      registryPort: null,
      schemaFolder: null,
    })
    expect(again.change({ window: { gone: null } }).window).toEqual({ recent: '[1]' })
    if (process.platform !== 'win32') expect(statSync(path).mode & 0o077).toBe(0)
  })

  it('reject an unknown time zone and more than 256 KiB of UI state', () => {
    const settings = openSettings(join(folder, 'settings.json'), () => undefined)
    expect(() => settings.change({ timeZone: 'Mars/Base' })).toThrow(RangeError)
    const window = Object.fromEntries(Array.from({ length: 5 }, (_, index) => [`k${index}`, 'x'.repeat(65_000)]))
    expect(() => settings.change({ window })).toThrow(/256 KiB/)
    expect(settings.preferences().window).toEqual({})
  })

  it('keep working without a writable file, and report it', () => {
    writeFileSync(join(folder, 'file'), '')
    const problems: string[] = []
    const settings = openSettings(join(folder, 'file', 'settings.json'), problem => problems.push(problem))
    expect(settings.change({ theme: 'light' }).theme).toBe('light')
    expect(problems[0]).toMatch(/could not be saved/)
  })

  it('read connections of an earlier release, with their registry unchanged', () => {
    const path = join(folder, 'settings.json')
    const registry = { url: 'http://r:8081/path', username: 'me' }
    const profile = { id: 'a', name: 'A', bootstrap: ['h:1'], readOnly: true, colour: null, security: null, registry }
    const file = { version: 1, theme: 'dark', density: 'compact', timeZone: 'UTC', window: {}, profiles: [profile] }
    writeFileSync(path, JSON.stringify(file))
    expect(openSettings(path, () => undefined).profiles()).toEqual([profile])
  })

  it('contain no secrets: only what was passed to them is written', () => {
    const path = join(folder, 'settings.json')
    const profile = { id: 'a', name: 'A', bootstrap: ['h:1'], readOnly: true, colour: null, security: null, registry: null }
    openSettings(path, () => undefined).changeProfiles(() => [profile])
    expect(JSON.parse(readFileSync(path, 'utf8'))).toMatchObject({ connections: [profile] })
  })
})

describe('the default data directory', () => {
  const at = (platform: string, environment: Record<string, string>) =>
    defaultDataDirectory({ platform, home: '/u', environment })
  it('follows the rules of each system', () => {
    expect(at('linux', {})).toBe('/u/.local/share/brokerbench')
    expect(at('linux', { XDG_DATA_HOME: '/x' })).toBe('/x/brokerbench')
    expect(at('linux', { XDG_DATA_HOME: 'relative' })).toBe('/u/.local/share/brokerbench')
    expect(at('darwin', {})).toBe('/u/Library/Application Support/Brokerbench')
    expect(at('win32', { LOCALAPPDATA: 'C:\\Users\\u\\AppData\\Local' })).toBe('C:\\Users\\u\\AppData\\Local\\Brokerbench')
  })
})
