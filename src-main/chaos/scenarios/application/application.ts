// Runs the user's application as child processes during a failure scenario. An instance of the application can end in these ways:
// - `kill` simulates a crash, with SIGKILL.
// - `stop` simulates a deployment: it sends SIGTERM, and SIGKILL if the instance is still there after the grace period.
// - `end` cleans up after the scenario. It is like `stop` with a shorter grace period, and no instance can be started afterwards.
// - The instance exits on its own. Only this is reported to `onExit`, which may have it restarted.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import { type Guard, hasProcessGroups } from '../../../base/process/child-processes.ts'
import type { ApplicationControl, Zombie } from './application-faults.ts'

/** The grace period of `stop`, which is the default of Kubernetes. */
const stopGraceMs = 30_000
const endGraceMs = 2_000
const noGraceMs = 0
/** How long to wait for a process to exit after SIGKILL. */
const killTimeoutMs = 2_000
const restartDelayMs = 1_000
const pollIntervalMs = 20
/** Processes that a script has left in the background may run for the whole scenario, so they are polled less often. */
const backgroundPollIntervalMs = 200
/** Signal 0 has no effect. It only tests whether a process exists. */
const existenceCheck = 0

export interface ApplicationExit {
  /** Such as "with status 1". */
  readonly how: string
  readonly hasCrashed: boolean
  /** Whether no other instance is running. */
  readonly wasLast: boolean
}

interface ApplicationOptions {
  readonly command: readonly string[]
  /** Additional environment variables. */
  readonly variables: Readonly<Record<string, string>>
  /** Kills the instances if this process dies. */
  readonly guard: Guard
  /** Called when an instance exits on its own. Returns whether to restart it. */
  onExit(exit: ApplicationExit): boolean
  /** Tells the user something that does not end the scenario. */
  onNote(sentence: string): void
  /** Called if the command cannot be started. */
  onFailure(reason: string): void
}

/** One start of the command, with the processes that it forks. They share a process group, whose id is the child's pid. */
interface Instance {
  readonly child: ChildProcess
  /** The application gets it in BROKERBENCH_INSTANCE. A restarted instance keeps its number. */
  readonly number: number
  /** `ending` means that `kill`, `stop` or `end` has been called for it, so that its exit is expected. */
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

  /** Also true while an instance is waiting for its restart. */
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
    const stderr = 2
    const instance: Instance = {
      // `detached` gives the child a process group of its own.
      child: spawn(program, args, { env, detached: hasProcessGroups, stdio: ['ignore', stderr, stderr] }),
      number,
      state: 'running',
    }
    this.#instances.add(instance)
    this.#newest = instance
    this.#updateGuard()
    instance.child.on('error', ({ code }: NodeJS.ErrnoException) =>
      onFailure(`the application could not be started: ${code === 'ENOENT' ? 'there is no such program' : code}`),
    )
    instance.child.on('exit', (status, signal) => void this.#onExit(instance, status, signal))
  }

  async kill(): Promise<void> {
    await this.#terminate(this.#listRunning(), noGraceMs)
  }

  async stop(instances = this.#listRunning()): Promise<void> {
    const hasExitedInTime = await this.#terminate(instances, stopGraceMs)
    if (!hasExitedInTime && !this.#hasEnded)
      this.#options.onNote(`The application did not exit within ${stopGraceMs / 1_000} s of SIGTERM, and was killed.`)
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
    await this.#terminate([...this.#instances], endGraceMs)
  }

  #listRunning(): Instance[] {
    return [...this.#instances].filter(it => it.state === 'running')
  }

  /** Handles the exit of an instance's child process. */
  async #onExit(instance: Instance, status: number | null, signal: string | null): Promise<void> {
    const hasCrashed = status !== 0
    // A script may have left the application running in the background, so wait until its whole process group has ended.
    if (!hasCrashed) while (instance.state !== 'ending' && this.#hasProcesses(instance)) await pause(backgroundPollIntervalMs)
    // `#terminate` has caused this exit, and cleans up after it.
    if (instance.state === 'ending') return
    this.#killAndForget(instance)
    const how = signal === null ? `with status ${status}` : `by ${signal}`
    const shouldRestart = this.#options.onExit({ how, hasCrashed, wasLast: !this.isRunning })
    if (shouldRestart) this.#scheduleRestart(instance.number)
  }

  #scheduleRestart(instanceNumber: number): void {
    this.exitedAtMs = Date.now()
    this.#restartTimer = setTimeout(() => {
      this.#restartTimer = undefined
      this.start(instanceNumber)
    }, restartDelayMs)
  }

  /** The common part of `kill`, `stop` and `end`. Returns whether all processes exited within the grace period. */
  async #terminate(instances: readonly Instance[], graceMs: number): Promise<boolean> {
    this.#cancelRestart()
    // First, ask the instances to shut down, and wait for the grace period.
    for (const instance of instances) {
      instance.state = 'ending'
      if (graceMs > 0) this.#requestShutdown(instance)
    }
    const graceDeadlineMs = performance.now() + graceMs
    const isAnyProcessLeft = () => instances.some(it => this.#hasProcesses(it))
    while (isAnyProcessLeft() && performance.now() < graceDeadlineMs) await pause(pollIntervalMs)
    const hasExitedInTime = !isAnyProcessLeft()

    // Then kill whatever is left, and wait until Node has seen each child exit.
    for (const instance of instances) this.#killAndForget(instance)
    const killDeadlineMs = performance.now() + killTimeoutMs
    while (!instances.every(hasChildExited) && performance.now() < killDeadlineMs) await pause(pollIntervalMs)
    return hasExitedInTime
  }

  #requestShutdown(instance: Instance): void {
    const isDelivered = this.#signal(instance, 'SIGTERM')
    // A frozen process handles SIGTERM only after SIGCONT.
    if (isDelivered) this.#signal(instance, 'SIGCONT')
  }

  #hasProcesses(instance: Instance): boolean {
    return this.#signal(instance, existenceCheck)
  }

  #cancelRestart(): void {
    clearTimeout(this.#restartTimer)
    this.#restartTimer = undefined
  }

  /** Kills what is left of an instance, and forgets its process group, whose id may be reused. */
  #killAndForget(instance: Instance): void {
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
      // A negative pid addresses the whole process group.
      return process.kill(-pid, signal)
    } catch {
      return false
    }
  }
}

/** A child that could not be started has no pid, and counts as exited. */
const hasChildExited = ({ child }: Instance): boolean =>
  child.pid === undefined || child.exitCode !== null || child.signalCode !== null
