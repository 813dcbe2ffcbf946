import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'

export interface ListeningPort {
  readonly port: number
  readonly isLoopback: boolean
}

export const canListPorts = process.platform === 'linux' || process.platform === 'darwin'

/** The TCP ports on which a process listens, as the operating system reports them. One that is on 127.0.0.1 and `::1` counts once. */
export function listeningPorts(pid: number): ListeningPort[] {
  const sockets = process.platform === 'linux' ? fromProc(pid) : fromLsof(pid)
  const distinct = new Map(sockets.map(socket => [`${socket.port} ${socket.isLoopback}`, socket]))
  return [...distinct.values()].sort((a, b) => a.port - b.port)
}

const listenState = '0A'
const loopbackInProc = /^(0100007F|0{24}01000000):/

function fromProc(pid: number): ListeningPort[] {
  const files = new Set(readdirSync(`/proc/${pid}/fd`).map(fd => targetOf(`/proc/${pid}/fd/${fd}`)))
  const tables = readdirSync(`/proc/${pid}/net`).filter(name => /^tcp6?$/.test(name))
  return tables
    .flatMap(table => readFileSync(`/proc/${pid}/net/${table}`, 'utf8').split('\n'))
    .map(line => line.trim().split(/\s+/))
    .filter(columns => columns[3] === listenState && files.has(`socket:[${columns[9]}]`))
    .map(([, local = '']) => ({ port: Number.parseInt(local.slice(-4), 16), isLoopback: loopbackInProc.test(local) }))
}

/** Empty for a file that was closed after the folder was listed. */
function targetOf(link: string): string {
  try {
    return readlinkSync(link)
  } catch {
    return ''
  }
}

function fromLsof(pid: number): ListeningPort[] {
  const text = execFileSync('lsof', ['-a', '-p', String(pid), '-iTCP', '-sTCP:LISTEN', '-nP', '-Fn'], { encoding: 'utf8' })
  return [...text.matchAll(/^n(.*):(\d+)$/gm)].map(([, host, port]) => ({
    port: Number(port),
    isLoopback: host === '127.0.0.1' || host === '[::1]',
  }))
}
