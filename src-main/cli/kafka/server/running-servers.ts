// Lets `server-stop` stop the brokers that `server-start` has started, like Kafka's scripts of the same names.
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { discardPathSync, removePathSync } from '../../../base/files/file-operations.ts'
import { defineCommand } from '../../shell/command.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { text } from '../../shell/options.ts'

export const serverStop = defineCommand({
  summary: 'Stops the brokers that server-start has started on this computer.',
  options: {
    'process-role': text('ROLE', 'only nodes with this role: broker or controller'),
    'node-id': text('ID', 'only this node'),
  },
  isLocal: true,
  examples: [''],
  async run({ given: { 'process-role': role, 'node-id': nodeId } }) {
    const hasRole = (server: RunningServer) => role === undefined || server.roles.split(',').includes(role)
    const hasNodeId = (server: RunningServer) => nodeId === undefined || server.nodeId === nodeId
    const stoppedCount = stopServers(server => hasRole(server) && hasNodeId(server))
    if (stoppedCount === 0) throw new CommandFailure('No kafka server to stop')
  },
})

/** The properties by which `server-stop` selects servers. */
export interface RunningServer {
  readonly nodeId: string
  /** Such as `broker,controller`. */
  readonly roles: string
}

/**
 * Each running server has a file `PID.NAMESPACE.json` in this folder, and shuts down when the file is removed. Unlike a signal to a process id,
 * this cannot hit another process, and it also works on Windows.
 */
const getServersFolder = (): string => join(tmpdir(), `brokerbench-servers-${userName()}`)
const checkEveryMs = 250

/** Containers may share the folder, and a process id means nothing outside its own namespace. */
const readPidNamespace = (): string => String(existsSync('/proc/self/ns/pid') ? statSync('/proc/self/ns/pid').ino : 0)

const isFromThisNamespace = (name: string): boolean => name.endsWith(`.${readPidNamespace()}.json`)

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
  mkdirSync(getServersFolder(), { recursive: true, mode: 0o700 })
  const file = join(getServersFolder(), `${process.pid}.${readPidNamespace()}.json`)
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
  if (!existsSync(getServersFolder())) return 0
  const files = readdirSync(getServersFolder()).filter(isFromThisNamespace)
  let stoppedCount = 0
  for (const name of files) {
    const isRunning = isAlive(Number.parseInt(name, 10))
    const isSelected = isRunning && isChosen(JSON.parse(readFileSync(join(getServersFolder(), name), 'utf8')) as RunningServer)
    if (!isRunning || isSelected) removePathSync(join(getServersFolder(), name))
    if (isSelected) stoppedCount += 1
  }
  return stoppedCount
}

function isAlive(processId: number): boolean {
  try {
    // Signal 0 only checks whether the process exists.
    return process.kill(processId, 0)
  } catch {
    return false
  }
}
