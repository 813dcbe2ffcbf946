import { clearInterval, setInterval } from 'node:timers'
import type { Worker } from 'node:worker_threads'
import { rpcClient } from '../../base/process/thread-rpc.ts'
import type { CallName, InputOf, OutputOf } from '../../contract/contract.ts'
import type { Cluster } from './index.ts'

export type ClusterAddresses = Pick<Cluster, 'bootstrap' | 'workbenchUrl' | 'schemaRegistryUrl' | 'secured'> & {
  readonly faultsUrl: string
}

/** What the cluster's thread offers. Apart from starting and stopping, everything is an operation of the contract. */
export interface ClusterThread {
  ready(): Promise<ClusterAddresses>
  /** Rejects with an error whose `code` is that of the failure, such as `BAD_INPUT`. */
  call(name: string, input: unknown): Promise<unknown>
  stop(): Promise<void>
}

const checkEveryMs = 1_000

/** Waits until the cluster is ready. While `mayExit` returns true, the thread only keeps the process alive during a call. */
export async function connectThread(thread: Worker, mayExit: () => boolean) {
  let exitReason = 'the cluster has been stopped'
  let isStopping = false
  thread.once('error', error => (exitReason = `the cluster has failed: ${error.message}`))
  const exited = new Promise<string>(resolve => thread.once('exit', () => resolve(exitReason)))
  const rpc = rpcClient<ClusterThread>(thread, exited)
  const release = () => {
    if (!isStopping && rpc.pendingCount() === 0 && mayExit()) thread.unref()
  }
  const addresses = await rpc.call('ready')
  release()
  // A setup file (`node --import`) starts its cluster before the test runner is loaded, so `mayExit` can change later.
  const timer = setInterval(release, checkEveryMs).unref()
  void exited.then(() => clearInterval(timer))
  return {
    addresses,
    async call<Name extends CallName>(name: Name, input: InputOf<Name>): Promise<OutputOf<Name>> {
      thread.ref()
      return (await rpc.call('call', name, input).finally(release)) as OutputOf<Name>
    },
    async stop(): Promise<void> {
      isStopping = true
      thread.ref()
      await rpc.call('stop')
      await exited
    },
  }
}
