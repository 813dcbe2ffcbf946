import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import { type Guard, hasProcessGroups } from '../../../base/process/child-processes.ts'
import type { ApplicationControl, Zombie } from './application-faults.ts'

const endTimeoutMs = 2_000
/** The default grace period of Kubernetes. */
const stopTimeoutMs = 30_000
const restartDelayMs = 1_000
const pollIntervalMs = 20
/** Signal 0 has no effect. It only tests whether a process exists. */
const existenceCheck = 0
const noGraceMs = 0

export interface ApplicationExit {
  /** Such as "with status 1". */
  readonly how: string
  readonly hasCrashed: boolean
  /** Whether no other instance is running. */
  readonly wasLast: boolean
}

interface ApplicationOptions {
  readonly command: readonly string[]
  readonly variables: Readonly<Record<string, string>>
  /** Kills the instances if this process dies. */
  readonly guard: Guard
  /** Called when an instance exits on its own. Returns whether to restart it. */
  onExit(exit: ApplicationExit): boolean
  onNote(sentence: string): void
  onFailure(reason: string): void
}

/** One start of the command, with the processes that it forks. They share a process group, whose id is the child's pid. */
interface Instance {
  readonly child: ChildProcess
  readonly number: number
  state: 'running' | 'frozen' | 'ending'
}

/** The instances of the application under test. Their output goes to stderr, because stdout has the report. */
export class ScenarioApplication implements ApplicationControl {
  /** When an instance last exited on its own and was scheduled to restart. */
  exitedAtMs: number | undefined
  readonly #options: ApplicationOptions
  readonly #instances = new Set<Instance>()
  #restartTimer: NodeJS.Timeout | undefined
  #newest: Instance | undefined
  #hasEnded = false

  constructor(options: ApplicationOptions) {
    this.#options = options
  }

  get isRunning(): boolean {
    return this.#restartTimer !== undefined || this.#listRunning().length > 0
  }

  get isNewestRunning(): boolean {
    return this.#listRunning().some(it => it === this.#newest)
  }

  start(number: number): void {
    if (this.#hasEnded) return
    const { command, variables, onFailure } = this.#options
    const [program = '', ...args] = command
    const env = { ...process.env, ...variables, BROKERBENCH_INSTANCE: String(number) }
    const instance: Instance = {
      child: spawn(program, args, { env, detached: hasProcessGroups, stdio: ['ignore', 2, 2] }),
      number,
      state: 'running',
    }
    this.#instances.add(instance)
    this.#newest = instance
    this.#updateGuard()
    instance.child.on('error', ({ code }: NodeJS.ErrnoException) =>
      onFailure(`the application could not be started: ${code === 'ENOENT' ? 'there is no such program' : code}`),
    )
    instance.child.on('exit', (status, signal) => void this.#onExit(instance, number, status, signal))
  }

  async kill(): Promise<void> {
    await this.#terminate(this.#listRunning(), noGraceMs)
  }

  async stop(instances = this.#listRunning()): Promise<void> {
    if (!(await this.#terminate(instances, stopTimeoutMs)) && !this.#hasEnded)
      this.#options.onNote(`The application did not exit within ${stopTimeoutMs / 1_000} s of SIGTERM, and was killed.`)
  }

  /** Starts an instance beside the running ones, and returns a function that stops the older ones. */
  startSuccessor(): () => Promise<void> {
    const olderInstances = this.#listRunning()
    this.start(Math.max(0, ...olderInstances.map(it => it.number)) + 1)
    return () => this.stop(olderInstances)
  }

  /** Suspends the running instances. When they are woken, they are zombies: they don't know that they may have been replaced. */
  freeze(): Zombie {
    this.#cancelRestart()
    const frozen = this.#listRunning()
    const instances = this.#instances
    const changeState = (from: Instance['state'], to: Instance['state'], signal: NodeJS.Signals) => {
      for (const instance of frozen.filter(it => it.state === from)) {
        instance.state = to
        this.#signal(instance, signal)
      }
    }
    changeState('running', 'frozen', 'SIGSTOP')
    return {
      get isRunning() {
        return frozen.some(it => instances.has(it))
      },
      wake: () => changeState('frozen', 'running', 'SIGCONT'),
    }
  }

  /** Ends all instances for good, frozen ones included. */
  async end(): Promise<void> {
    this.#hasEnded = true
    await this.#terminate([...this.#instances], endTimeoutMs)
  }

  #listRunning(): Instance[] {
    return [...this.#instances].filter(it => it.state === 'running')
  }

  async #onExit(instance: Instance, number: number, status: number | null, signal: string | null): Promise<void> {
    // A script may have left the application running in the background, so wait until its whole process group has ended.
    if (status === 0)
      while (instance.state !== 'ending' && this.#signal(instance, existenceCheck)) await pause(10 * pollIntervalMs)
    if (instance.state === 'ending') return
    this.#discard(instance)
    const how = signal === null ? `with status ${status}` : `by ${signal}`
    if (!this.#options.onExit({ how, hasCrashed: status !== 0, wasLast: !this.isRunning })) return
    this.exitedAtMs = Date.now()
    this.#restartTimer = setTimeout(() => {
      this.#restartTimer = undefined
      this.start(number)
    }, restartDelayMs)
  }

  /** Sends SIGTERM, unless there is no grace period, and then SIGKILL. Returns whether all processes exited in time. */
  async #terminate(instances: readonly Instance[], graceMs: number): Promise<boolean> {
    this.#cancelRestart()
    for (const instance of instances) {
      instance.state = 'ending'
      // A frozen process handles SIGTERM only after SIGCONT.
      if (graceMs > 0 && this.#signal(instance, 'SIGTERM')) this.#signal(instance, 'SIGCONT')
    }
    const graceDeadlineMs = performance.now() + graceMs
    const isAlive = () => instances.some(it => this.#signal(it, existenceCheck))
    while (isAlive() && performance.now() < graceDeadlineMs) await pause(pollIntervalMs)
    const isInTime = !isAlive()
    for (const instance of instances) this.#discard(instance)
    const hasExited = ({ child }: Instance) => child.pid === undefined || child.exitCode !== null || child.signalCode !== null
    const killDeadlineMs = performance.now() + endTimeoutMs
    while (!instances.every(hasExited) && performance.now() < killDeadlineMs) await pause(pollIntervalMs)
    return isInTime
  }

  #cancelRestart(): void {
    clearTimeout(this.#restartTimer)
    this.#restartTimer = undefined
  }

  /** Kills what is left of an instance, and forgets its process group, whose id may be reused. */
  #discard(instance: Instance): void {
    this.#signal(instance, 'SIGKILL')
    this.#instances.delete(instance)
    this.#updateGuard()
  }

  #updateGuard(): void {
    this.#options.guard.watch([...this.#instances].flatMap(it => it.child.pid ?? []))
  }

  /**
   * Signals the instance's process group, and returns false if no process of it is left. Windows has no process groups: there, every real
   * signal kills the process tree, and the result is always false.
   */
  #signal(instance: Instance, signal: NodeJS.Signals | 0): boolean {
    const { pid, exitCode } = instance.child
    if (pid === undefined || !this.#instances.has(instance)) return false
    if (!hasProcessGroups) {
      if (exitCode === null && signal !== existenceCheck) spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'])
      return false
    }
    try {
      return process.kill(-pid, signal)
    } catch {
      return false
    }
  }
}
