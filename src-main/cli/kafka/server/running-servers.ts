import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { discardPathSync, removePathSync } from '../../../base/files/file-operations.ts'
import { command } from '../../shell/command.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { text } from '../../shell/options.ts'

export const serverStop = command({
  summary: 'Stops the brokers that server-start has started on this computer.',
  options: {
    'process-role': text('ROLE', 'only nodes with this role: broker or controller'),
    'node-id': text('ID', 'only this node'),
  },
  isLocal: true,
  examples: [''],
  async run({ given: { 'process-role': role, 'node-id': nodeId } }) {
    const stopped = stopServers(
      server => (role === undefined || server.roles.split(',').includes(role)) && (nodeId ?? server.nodeId) === server.nodeId,
    )
    if (stopped === 0) throw new CommandFailure('No kafka server to stop')
  },
})

/** The properties by which `server-stop` selects servers. */
export interface RunningServer {
  readonly nodeId: string
  /** Such as `broker,controller`. */
  readonly roles: string
}

/**
 * Each running server has a file in this folder, and shuts down when the file is removed. Unlike a signal to a process id, this cannot
 * hit another process, and it also works on Windows.
 */
const folder = (): string => join(tmpdir(), `brokerbench-servers-${userName()}`)
const checkEveryMs = 250

/** A container may run under a user id that has no name. */
function userName(): string {
  try {
    return userInfo().username
  } catch {
    return `${process.getuid?.()}`
  }
}

/** Registers this process so that `server-stop` can find and stop it. */
export function registerServer(server: RunningServer): void {
  mkdirSync(folder(), { recursive: true, mode: 0o700 })
  const file = join(folder(), `${process.pid}.json`)
  writeFileSync(file, JSON.stringify(server))
  process.once('exit', () => discardPathSync(file))
  const timer = setInterval(() => {
    if (existsSync(file)) return
    clearInterval(timer)
    process.emit('SIGTERM')
  }, checkEveryMs)
  timer.unref()
}

/** Tells the selected servers to shut down, and returns their number. Also removes the stale files of killed processes. */
function stopServers(isChosen: (server: RunningServer) => boolean): number {
  if (!existsSync(folder())) return 0
  const files = readdirSync(folder()).filter(name => name.endsWith('.json'))
  const chosen = files.filter(name => {
    const isRunning = isAlive(Number.parseInt(name, 10))
    const isSelected = isRunning && isChosen(JSON.parse(readFileSync(join(folder(), name), 'utf8')) as RunningServer)
    if (!isRunning || isSelected) removePathSync(join(folder(), name))
    return isSelected
  })
  return chosen.length
}

function isAlive(processId: number): boolean {
  try {
    return process.kill(processId, 0)
  } catch {
    return false
  }
}
