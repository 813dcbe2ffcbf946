import { expect, it, onTestFinished } from 'vitest'
import { useLocalCluster } from '../../../../src-renderer/common/cluster/local-cluster.ts'
import { showToast, useToasts } from '../../../../src-renderer/widgets/dialogs/toasts.ts'

const brokersAre = (...states: string[]) =>
  useLocalCluster.setState({ local: { brokers: states.map((state, at) => ({ brokerId: at + 1, state })) } as never })
const titles = () => useToasts.getState().toasts.map(({ title }) => title)

it("closes a broker's error toast when the broker is running again", () => {
  useToasts.setState({ toasts: [] })
  onTestFinished(() => {
    useLocalCluster.setState({ local: undefined })
    useToasts.setState({ toasts: [] })
  })
  brokersAre('running', 'running', 'running')
  for (const title of ['Broker 1', 'Broker 2', 'Broker 3']) showToast({ level: 'error', title, detail: 'the disk is full' })
  brokersAre('running', 'failed', 'failed')
  brokersAre('running', 'failed', 'starting')
  expect(titles()).toHaveLength(3)
  brokersAre('running', 'failed', 'running')
  expect(titles()).toEqual(['Broker 1', 'Broker 2'])
})
