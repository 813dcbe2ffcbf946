// A temporary connection ends with the app, so its tabs wait in `workspace/HASH-tabs.json` until its address is shown again.
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { z } from 'zod'
import { isObject } from '../shared/json/is-object.ts'
import { tryParseJson } from '../shared/json/try-parse-json.ts'
import { tryReadJson, writeJsonFile } from './json-file.ts'
import { hashAddress, isNewerWorkspaceFile, listWorkspaceFiles, type WindowFile } from './workspace-files.ts'

/** Stands for the address in its files, as in those that 0.5.0 and 0.6.0 wrote for `open HOST:PORT`. */
const placeholder = 'opened'

/** Drops the damaged items of a list. */
const listOf = <Item extends z.ZodType>(item: Item) =>
  z
    .array(z.unknown())
    .catch([])
    .transform(items => items.flatMap((it): z.output<Item>[] => [item.safeParse(it).data].filter(data => data !== undefined)))
const connectionId = z.string().optional()
const savedTab = z.looseObject({
  id: z.string(),
  entries: listOf(z.looseObject({ connection: connectionId, url: z.string(), messagesUrl: z.string().optional() })),
  state: listOf(z.looseObject({ connection: connectionId, key: z.string(), owner: z.string() })),
})
const savedWindow = z.object({
  version: z.literal(1),
  tabs: listOf(savedTab).transform(tabs => tabs.filter(tab => tab['closedIndex'] === undefined)),
  openedAddress: z.string().optional(),
  temporaryAddresses: z.record(z.string(), z.string()).catch({}),
})
type SavedTab = z.output<typeof savedTab>

function filterByConnection(tabs: readonly SavedTab[], matches: (connection: string | undefined) => boolean): SavedTab[] {
  return tabs
    .map(tab => ({
      ...tab,
      entries: tab.entries.filter(it => matches(it.connection)),
      state: tab.state.filter(it => matches(it.connection)),
    }))
    .filter(tab => tab.entries.length > 0)
}

/** The id is the first segment of a URL, and the second word of a page's `owner`, with which its `key` starts. */
function renameConnection(tab: SavedTab, from: string, to: string): SavedTab {
  const renameUrl = (url: string) => url.replace(`#/${encodeURIComponent(from)}/`, `#/${encodeURIComponent(to)}/`)
  const entries = tab.entries.map(entry => {
    if (entry.connection !== from) return entry
    return { ...entry, connection: to, url: renameUrl(entry.url), messagesUrl: entry.messagesUrl && renameUrl(entry.messagesUrl) }
  })
  const state = tab.state.map(value => {
    if (value.connection !== from) return value
    const owner = value.owner
      .split(' ')
      .map((word, index) => (index === 1 && word === from ? to : word))
      .join(' ')
    return { ...value, connection: to, owner, key: value.key.replace(JSON.stringify(value.owner), () => JSON.stringify(owner)) }
  })
  return { ...tab, entries, state }
}

const toPath = (folder: string, address: string): string => join(folder, `${hashAddress(address)}-tabs.json`)

/** Until an address has a file of its own, its tabs are in the windows that an earlier release saved for it. Those are never changed. */
async function readTabs(folder: string, address: string): Promise<SavedTab[]> {
  const stored = tryReadJson(toPath(folder, address))
  if (isObject(stored)) return savedWindow.safeParse(stored).data?.tabs ?? []
  const instance = hashAddress(address)
  return (await listWorkspaceFiles(folder)).flatMap(file => {
    if (file.instance !== instance || file.window === undefined) return []
    const window = savedWindow.safeParse(tryReadJson(file.path)).data
    // If the user had edited the connection's address, its tabs belong to another cluster.
    const isSameAddress = window?.openedAddress === address
    return filterByConnection(window?.tabs ?? [], id => (id === placeholder ? isSameAddress : !id?.startsWith(placeholder)))
  })
}

function writeTabs(folder: string, address: string, tabs: readonly SavedTab[]): void {
  const path = toPath(folder, address)
  if (isNewerWorkspaceFile(tryReadJson(path))) throw new Error(`${path} was written by a newer version of Brokerbench`)
  writeJsonFile(path, { version: 1, openedAddress: address, tabs })
}

/** Moves the tabs of the last session's temporary connections from a window to the files of their addresses. */
export async function moveTemporaryTabs(folder: string, file: WindowFile): Promise<void> {
  const window = savedWindow.safeParse(tryParseJson(file.text ?? '')).data
  if (window === undefined) return
  for (const [connection, address] of Object.entries(window.temporaryAddresses)) {
    const moved = filterByConnection(window.tabs, id => id === connection)
    if (moved.length === 0) continue
    // A crash between the two writes repeats the move.
    const waiting = (await readTabs(folder, address)).filter(tab => !moved.some(({ id }) => id === tab.id))
    writeTabs(folder, address, [...waiting, ...moved.map(tab => renameConnection(tab, connection, placeholder))])
    await file.forgetConnection(connection)
  }
}

/** `open` takes either a cluster's list of bootstrap servers or one of them. */
const listAddresses = (bootstrap: readonly string[]): string[] => [...new Set([bootstrap.join(), ...bootstrap])]

/** Returns the tabs that are waiting for this connection as the text of a window, or null if there are none. */
export async function readAddressTabs(folder: string, connection: string, bootstrap: readonly string[]): Promise<string | null> {
  const waiting = await Promise.all(listAddresses(bootstrap).map(address => readTabs(folder, address)))
  // The part of a tab that showed another cluster has kept the id.
  const tabs = waiting.flat().map(tab => ({ ...renameConnection(tab, placeholder, connection), id: randomUUID() }))
  return tabs.length === 0 ? null : JSON.stringify({ version: 1, tabs })
}

/** Call this once a window has saved the tabs. The empty file keeps an earlier release's tabs from returning a second time. */
export async function clearAddressTabs(folder: string, bootstrap: readonly string[]): Promise<void> {
  for (const address of listAddresses(bootstrap)) if ((await readTabs(folder, address)).length > 0) writeTabs(folder, address, [])
}
