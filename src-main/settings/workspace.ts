// Gives each page a window of its own, so that no two pages overwrite each other's tabs.
import type { Caller } from '../base/calls/handlers.ts'
import { refused } from '../base/failures.ts'
import { messageOf } from '../base/process/process-end.ts'
import { watched } from '../base/scheduling/watch.ts'
import type { OpenedWindow, WindowChoice } from '../contract/calls/workspace.ts'
import { savedWindowsMax } from '../contract/limits.ts'
import { moveTemporaryTabs } from './address-tabs.ts'
import {
  emptyWindowText,
  linkInstance,
  listWorkspaceFiles,
  localInstance,
  pruneWorkspace,
  WindowFile,
  type WorkspaceLocation,
} from './workspace-files.ts'

interface WindowSlot {
  readonly number: number
  readonly file: WindowFile
  /** A sequence number. */
  savedAt: number
  callerId?: string | undefined
}

interface WorkspaceOptions extends WorkspaceLocation {
  /** The desktop app numbers its windows itself, so a page always gets the one that it names. */
  readonly isDesktop: boolean
  /** Limits the wait for a window that is in use. After a reload, the old page's connection may not have closed yet. */
  readonly createReleaseTimeout: () => AbortSignal
  readonly onProblem: (problem: string) => void
}

export async function openWorkspace(options: WorkspaceOptions) {
  const { folder, onProblem } = options
  const slots = Array.from(
    { length: savedWindowsMax },
    (_, index): WindowSlot => ({ number: index + 1, file: new WindowFile(options, index + 1), savedAt: 0 }),
  )
  const releases = watched(undefined)
  let saveCount = 0
  await pruneWorkspace(options)
  for (const { instance, window } of await listWorkspaceFiles(folder)) {
    const slot = slots.find(({ number }) => number === window)
    const isOwn = instance === options.instance
    // Only one desktop app runs per data directory, so the other instance has ended.
    const isLeftByLink = instance === linkInstance && options.instance === localInstance && options.isDesktop
    if (slot === undefined || !(isOwn || isLeftByLink)) continue
    const file = isOwn ? slot.file : new WindowFile({ folder, instance }, slot.number)
    await file.load(onProblem)
    await moveTemporaryTabs(folder, file).catch((error: unknown) =>
      onProblem(`the tabs of a temporary connection could not be kept: ${messageOf(error)}`),
    )
    if (isOwn) slot.savedAt = saveCount += 1
  }

  function release({ id }: Caller): void {
    for (const slot of slots) if (slot.callerId === id) slot.callerId = undefined
    releases.set(undefined)
  }
  return {
    async open(choice: WindowChoice, caller: Caller): Promise<OpenedWindow> {
      release(caller)
      const named = slots.find(({ number }) => number === choice)
      const isAvailable = () => options.isDesktop || named?.callerId === undefined
      if (!isAvailable()) for await (const _ of releases.read(options.createReleaseTimeout())) if (isAvailable()) break
      const slot = named !== undefined && isAvailable() ? named : chooseFreeSlot(slots, choice)
      slot.callerId = caller.id
      caller.onClose(() => release(caller))
      return { window: slot.number, text: slot.file.text }
    },
    async save(text: string | null, caller: Caller): Promise<void> {
      const slot = slots.find(({ callerId }) => callerId === caller.id)
      if (slot === undefined) throw refused('this page has not opened a window')
      slot.savedAt = saveCount += 1
      await slot.file.save(text ?? emptyWindowText).catch((error: unknown) => {
        throw refused(messageOf(error))
      })
    },
    /** Includes closed windows and other instances, because they all share the saved connections. */
    async forgetConnection(connection: string): Promise<void> {
      const report = (error: unknown) => onProblem(`the tabs of a deleted connection could not be removed: ${messageOf(error)}`)
      await Promise.all(slots.map(({ file }) => file.forgetConnection(connection).catch(report)))
      // In another instance, this id is another cluster.
      if (connection === 'opened') return
      for (const { instance, window } of await listWorkspaceFiles(folder)) {
        if (instance === options.instance || window === undefined) continue
        const file = new WindowFile({ folder, instance }, window)
        await file.load(onProblem)
        await file.forgetConnection(connection).catch(report)
      }
    },
    settle: () => Promise.all(slots.map(({ file }) => file.settled)),
  }
}

/** If no window is empty, a new page continues the one that was closed for longest. */
function chooseFreeSlot(slots: readonly WindowSlot[], choice: WindowChoice): WindowSlot {
  const free = slots.filter(({ callerId, file }) => callerId === undefined && file.obstacle === undefined)
  const closed = free.filter(({ file }) => !file.isEmpty).sort((a, b) => a.savedAt - b.savedAt)
  const slot = (choice === 'recent' ? closed.at(-1) : undefined) ?? free.find(({ file }) => file.isEmpty) ?? closed[0]
  if (slot === undefined) throw refused(`all ${savedWindowsMax} windows are in use`)
  return slot
}
