import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { unsupportedStepsByRelease, runCommandTour, runMcpTour, withProxy } from '../helpers/app/command-tour.ts'
import type { ProxiedBroker } from '../helpers/clusters/proxied-broker.ts'
import { type ServiceName, startRestrictedService } from '../helpers/clusters/restricted-services.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const missingOnBoth = {
  ...unsupportedStepsByRelease['2.8'],
  ...unsupportedStepsByRelease['3.9'],
  ...unsupportedStepsByRelease['4.1'],
  'broker configs': 'Managed services',
  'add ACL': 'DescribeAcls, 0.11',
  'list ACLs': 'DescribeAcls, 0.11',
  'remove ACL': 'DeleteAcls, 0.11',
  'prefixed ACL': 'DescribeAcls, 0.11',
  'log directories': 'DescribeLogDirs, 1.0',
  'delete records': 'DeleteRecords, 0.11',
}

const missing: Readonly<Record<ServiceName, object>> = {
  'Event Hubs': {
    ...missingOnBoth,
    'alter configs': 'IncrementalAlterConfigs, 2.3',
    'list reassignments': 'ListPartitionReassignments, 2.4',
    reassign: 'ListPartitionReassignments, 2.4',
    'transactional load': 'AddPartitionsToTxn, 0.11',
    'static member': 'SyncGroup 3, 2.3',
  },
  'MSK Serverless': { ...missingOnBoth, 'newest timestamp': 'ListOffsets 7, 3.0', reassign: 'DescribeLogDirs, 1.0' },
}

describe.each(['Event Hubs', 'MSK Serverless'] as const)('a cluster with only the APIs of %s', name => {
  let broker: ProxiedBroker
  let folder: string
  beforeAll(async () => {
    folder = newDataFolder()
    broker = await startRestrictedService(name)
  })
  afterAll(async () => {
    await broker.close()
    removeDataFolder(folder)
  })

  it('runs every command, or names the API that it lacks', async () => {
    expect(await runCommandTour(broker.bootstrap, folder)).toEqual(missing[name])
  })

  it('serves every MCP tool', async () => {
    const results = await runMcpTour(broker.bootstrap)
    expect(Object.entries(results).filter(([, result]) => 'failure' in (result as object))).toEqual([])
    expect(JSON.stringify(results['list_groups'])).toContain('Empty')
  })

  it('can be used through the proxy', async () => {
    const read = (address: string) => runCli(['browse', 'tour', '--bootstrap-server', address])
    expect((await withProxy(broker.bootstrap, read)).stdout).toContain('from an agent')
  })
})
