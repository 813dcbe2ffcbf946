import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { kcatPath } from '../../clients/kcat.ts'
import { projectFolder } from '../../app/serve-process.ts'
import { imageFixture, type Service, type Variables } from './deployments.ts'

/**
 * Containers of the image without a container engine. Each has namespaces of its own for network, processes, mounts and host name, and a
 * veth pair to a bridge. Their host is a network namespace too, so that they can publish the ports of their compose files.
 */

export interface Program {
  readonly child: ChildProcess
  /** Resolves to the exit status. */
  readonly ended: Promise<number | null>
  output(): string
  /** Rejects with the output if the program ends first. */
  prints(pattern: RegExp): Promise<void>
}

export interface Container {
  /** Starts the command of the service, or another one. The files stay from one start to the next. */
  start(command?: readonly string[]): RunningContainer
  read(path: string): string
}

export interface RunningContainer extends Program {
  /** As `docker exec`. */
  exec(command: readonly string[]): Program
  /** As `docker stop`: signals the first process only. */
  stop(signal?: NodeJS.Signals): Promise<number | null>
}

export interface ContainerHost {
  readonly containers: Readonly<Record<string, Container>>
  /** Runs kcat outside the containers. With `isInNetwork` it knows their names, as another container does. */
  kcat(args: readonly string[], options?: { readonly input?: string; readonly isInNetwork?: boolean | undefined }): Program
}

/** Why containers cannot be imitated here; undefined when they can. */
export function containersMissing(): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'namespaces need root on Linux'
  if (spawnSync('unshare', ['--net', '--mount', 'true']).status !== 0) return 'this machine allows no namespaces'
  const absent = ['ip', 'nc', 'pgrep', 'setpriv', 'useradd'].find(
    name => spawnSync('sh', ['-c', `command -v ${name}`]).status !== 0,
  )
  if (absent !== undefined) return `${absent} is not installed`
  return kcatPath === undefined ? 'kcat is not installed' : undefined
}

const dockerfile = readFileSync(join(projectFolder, 'packaging', 'image', 'Dockerfile'), 'utf8')
const instructions = (name: string): string[] =>
  [...dockerfile.matchAll(new RegExp(`^${name} (.*)$`, 'gm'))].map(it => it[1] ?? '')
const wordsOf = (name: string): readonly string[] => JSON.parse(instructions(name)[0] ?? '[]') as string[]

/** Starts a program that ends with the test. */
function run(command: readonly string[], input?: string): Program {
  const program = start(command, input)
  onTestFinished(() => void program.child.kill('SIGKILL'))
  return program
}

function start([program = '', ...args]: readonly string[], input?: string): Program {
  const child = spawn(program, args)
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()))
  if (input !== undefined) child.stdin.on('error', () => undefined).end(input)
  const ended = new Promise<number | null>(resolve => child.once('close', resolve))
  const prints = (pattern: RegExp) =>
    new Promise<void>((resolve, reject) => {
      const look = () => pattern.test(output) && resolve()
      for (const stream of [child.stdout, child.stderr]) stream.on('data', look)
      look()
      void ended.then(status => reject(new Error(`ended with status ${status} without printing ${pattern}:\n${output}`)))
    })
  return { child, ended, output: () => output, prints }
}

/** Resolves to the output of a program that must end with status 0. */
export async function outputOf(program: Program): Promise<string> {
  expect(await program.ended, program.output()).toBe(0)
  return program.output()
}

const filesScript = [join(import.meta.dirname, 'container-files.sh'), projectFolder, process.execPath]

/** The installed files, which all containers start from. They are in the memory of a mount namespace. */
export interface Image {
  /** The words that run a command in that namespace. */
  readonly enter: readonly string[]
  remove(): void
}

export async function buildImage(): Promise<Image> {
  const setup = 'mount -t tmpfs tmpfs /run; mkdir /run/host /run/netns; unshare --mount bash "$@" image; echo built; exec cat'
  const holder = start(['unshare', '--net', '--mount', 'sh', '-ec', setup, 'sh', ...filesScript])
  await holder.prints(/^built$/m)
  return { enter: ['nsenter', '--target', `${holder.child.pid}`, '--mount'], remove: () => void holder.child.kill('SIGKILL') }
}

const hostSetup = `mount -t tmpfs tmpfs /run/host
mount -t tmpfs tmpfs /run/netns
ip link set dev lo up
ip link add name bridge0 type bridge
ip address add 172.18.0.1/24 dev bridge0
ip link set dev bridge0 up
echo ready
exec cat`

interface Place {
  /** The words that run a command on the host. */
  readonly onHost: readonly string[]
  /** The last part of the container's address. */
  readonly number: number
  readonly hostname: string
  /** The container's `/`, as this process reaches it. */
  readonly files: string
}

/** Creates a container for each service. All of them get `files` and the key stores, and end with the test. */
export async function createContainers(
  image: Image,
  services: Readonly<Record<string, Service>>,
  files: Variables = {},
): Promise<ContainerHost> {
  const host = run([...image.enter, 'unshare', '--net', '--mount', 'sh', '-ec', hostSetup])
  await host.prints(/ready/)
  const [onHost, hostRoot] = [['nsenter', '--target', `${host.child.pid}`, '--net', '--mount'], `/proc/${host.child.pid}/root`]
  const planned = Object.entries(services).map(([name, service], index) => {
    const number = index + 2
    // Without a host name, an engine takes the random id of the container.
    const hostname = service.hostname ?? `c0ffee00000${number}`
    return { name, service, place: { onHost, number, hostname, files: `${hostRoot}/run/host/${number}/root` } }
  })
  const names = planned.map(({ name, place }) => `172.18.0.${place.number} ${place.hostname} ${name}\n`)
  const hosts = `127.0.0.1 localhost\n::1 localhost\n${names.join('')}`
  writeFileSync(`${hostRoot}/run/host/hosts`, hosts)
  for (const { place } of planned) await create(place, hosts, files)
  const forwarded = planned.flatMap(({ service, place }) => (service.ports ?? []).map(pair => `172.18.0.${place.number}:${pair}`))
  if (forwarded.length > 0)
    await run([...onHost, process.execPath, join(import.meta.dirname, 'forward-ports.mjs'), ...forwarded]).prints(/listening/)
  return {
    containers: Object.fromEntries(planned.map(({ name, service, place }) => [name, containerOf(service, place)])),
    kcat(args, { input = '', isInNetwork } = {}) {
      const withNames = ['unshare', '--mount', 'sh', '-ec', 'mount --bind /run/host/hosts /etc/hosts; exec "$@"', 'sh']
      return run([...onHost, ...(isInNetwork ? withNames : []), kcatPath ?? 'kcat', '-m', '60', ...args], input)
    },
  }
}

async function create(place: Place, hosts: string, files: Variables): Promise<void> {
  await outputOf(run([...place.onHost, 'bash', ...filesScript, 'container', `${place.number}`, hosts]))
  cpSync(imageFixture('secrets'), join(place.files, 'etc/kafka/secrets'), { recursive: true })
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(place.files, path)), { recursive: true })
    writeFileSync(join(place.files, path), content, { mode: 0o755 })
  }
}

function containerOf(service: Service, { onHost, number, hostname, files }: Place): Container {
  const variables = [...instructions('ENV'), ...Object.entries(service.environment).map(pair => pair.join('='))]
  const user = service.user ?? instructions('USER')[0]
  // As with an engine, a user id without a name is in the group root.
  const identity = ['--reuid', `${user}`, '--regid', /^\d+$/.test(`${user}`) ? '0' : `${user}`, '--clear-groups']
  const asUser = ['setpriv', ...identity, '--pdeathsig', 'KILL', 'env', '-i', ...variables]
  const namespaces = ['nsenter', `--net=/run/netns/container${number}`, 'unshare', '--mount', '--uts', '--pid', '--kill-child']
  const mounts = (service.volumes ?? []).map(volume => {
    const [path, mode = 'rw'] = volume.split(':')
    return `mkdir -p "$1${path}"; mount --bind -o ${mode} "$1${path}" "$1${path}"; `
  })
  const setup = `${mounts.join('')}mount -t proc proc "$1/proc"; hostname "$0"; exec chroot "$@"`
  return {
    read: path => readFileSync(join(files, path), 'utf8'),
    start(command = service.command ?? (service.entrypoint === undefined ? wordsOf('CMD') : [])) {
      const inside = ['sh', '-ec', setup, hostname, `/run/host/${number}/root`, ...asUser]
      const program = run([...onHost, ...namespaces, ...inside, ...(service.entrypoint ?? wordsOf('ENTRYPOINT')), ...command])
      const { pid } = program.child
      const firstProcess = () => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim()
      const enter = ['--mount', '--uts', '--net', '--pid', '--root', '--wd']
      return {
        ...program,
        exec: words => run(['nsenter', '--target', firstProcess(), ...enter, ...asUser, ...words]),
        stop(signal = 'SIGTERM') {
          process.kill(Number.parseInt(firstProcess(), 10), signal)
          return program.ended
        },
      }
    },
  }
}
