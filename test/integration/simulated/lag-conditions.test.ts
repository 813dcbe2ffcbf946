// Covers: src-main/sampling/groups/
import { it } from 'vitest'
import {
  checkManyGroupsAndBrokerDown,
  lagClusterProperties,
  LagTable,
  ordinaryConditions,
} from '../../helpers/checks/lag-conditions.ts'
import type { SimCluster } from '../../helpers/simulation/sim-cluster.ts'
import { simulateWorkbench } from '../../helpers/simulation/simulated-workbench.ts'

const simulateTable = (play: (table: LagTable, cluster: SimCluster) => Promise<void>) =>
  simulateWorkbench({ properties: lagClusterProperties }, ({ workbench, client, cluster, env, waitFor }) =>
    play(new LagTable(workbench, client, cluster.bootstrap, { clientEnv: env, waitFor, closeLater: () => undefined }), cluster),
  )

it.each(Object.entries(ordinaryConditions))('every view has the right lag with %s', (_, condition) => simulateTable(condition))

it('every view has the right lag with 300 groups, and names a broker that is down', () =>
  simulateTable((table, cluster) => checkManyGroupsAndBrokerDown(table, () => cluster.stop(3))))
