import type { Server } from 'node:net'

export const loopback = '127.0.0.1'

/** Resolves with the port; 0 chooses a free one. Rejects if the port is in use. */
export const listenOnLoopback = (server: Server, port: number): Promise<number> => listenOn(server, loopback, port)

export function listenOn(server: Server, host: string, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen({ host, port, exclusive: true }, () => {
      server.off('error', reject)
      const address = server.address()
      resolve(typeof address === 'object' && address !== null ? address.port : port)
    })
  })
}

/** `localhost` is accepted in place of the loopback address. */
export function isOwnHost(given: string | undefined, own: string): boolean {
  const port = own.slice(own.lastIndexOf(':'))
  return given === own || given === `localhost${port}`
}
