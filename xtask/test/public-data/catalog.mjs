// The public files that `npm run test:public` reads, and what their sources say about them.
// Paths are relative to the data folder. `origin` is REPOSITORY@COMMIT:PATH on GitHub; CONTRIBUTING.md credits the
// sources of the files that have none.

/** @typedef {{file: string, isLinearizable: boolean, origin?: string}} History */

/** Jepsen's histories of etcd, as kept by porcupine. `verdicts` names each file beside it and gives its verdict. */
export const ETCD_HISTORIES = { verdicts: 'histories/etcd/verdicts.csv', count: 102, linearizable: 23 };

/** Part of that set, but empty and without a verdict. It may be present. */
export const EMPTY_HISTORY = 'histories/etcd/etcd_095.log';

/** Porcupine's histories of a key-value store. @type {History[]} */
export const STORE_HISTORIES = [
  { file: 'histories/kv/c01-ok.txt', isLinearizable: true },
  { file: 'histories/kv/c01-bad.txt', isLinearizable: false },
  { file: 'histories/kv/c10-ok.txt', isLinearizable: true },
  { file: 'histories/kv/c10-bad.txt', isLinearizable: false },
];

/** Knossos's histories of a register, with the verdicts of its folders `good` and `bad`. @type {History[]} */
export const KNOSSOS_HISTORIES = [
  {
    file: 'traces/public/knossos-bad-cas-failure.edn',
    isLinearizable: false,
    origin: 'jepsen-io/knossos@9b2c79e93c:data/cas-register/bad/cas-failure.edn',
  },
  {
    file: 'traces/public/knossos-bad-immediate-failure.edn',
    isLinearizable: false,
    origin: 'jepsen-io/knossos@9b2c79e93c:data/cas-register/bad/immediate-failure.edn',
  },
  {
    file: 'traces/public/knossos-bad-rethink-fail-minimal.edn',
    isLinearizable: false,
    origin: 'jepsen-io/knossos@9b2c79e93c:data/cas-register/bad/rethink-fail-minimal.edn',
  },
  {
    file: 'traces/public/knossos-good-cas-register-bug.edn',
    isLinearizable: true,
    origin: 'jepsen-io/knossos@9b2c79e93c:data/cas-register/good/cas-register-bug.edn',
  },
  {
    file: 'traces/public/knossos-good-memstress3-30.edn',
    isLinearizable: true,
    origin: 'jepsen-io/knossos@9b2c79e93c:data/cas-register/good/memstress3-30.edn',
  },
  {
    file: 'traces/public/knossos-good-mongodb-v0-ack-rollback-7.edn',
    isLinearizable: true,
    origin: 'jepsen-io/knossos@9b2c79e93c:data/cas-register/good/mongodb-v0-ack-rollback-7.edn',
  },
];

export const RAFT_LOG = 'traces/etcd-raft-example.ndjson';

/**
 * `spec` is the specification that the trace names as its source; `isViolation` is the status that its tool gave it,
 * unless it `lacksStatus`.
 * @type {{file: string, states: number, spec?: string, isViolation?: boolean, lacksStatus?: boolean, origin?: string}[]}
 */
export const ITF_TRACES = [
  { file: 'traces/itf/DecideNonProposerTest0.itf.json', states: 36, spec: 'consensus.qnt' },
  {
    file: 'traces/itf/MissionariesAndCannibals.itf.json',
    states: 6,
    lacksStatus: true,
    spec: 'MC_MissionariesAndCannibalsTyped.tla',
  },
  { file: 'traces/itf/SumTypes0.itf.json', states: 3, spec: 'SumTypes.qnt' },
  { file: 'traces/itf/TestInsufficientSuccess9.itf.json', states: 5, lacksStatus: true },
  {
    file: 'traces/public/atomkraft-cosmos-sample11.itf.json',
    states: 3,
    lacksStatus: true,
    origin: 'informalsystems/atomkraft-cosmos@9017177859:traces/authz/ExecuteWithoutGrants/sample11.itf.json',
  },
  {
    file: 'traces/public/atomkraft-example1.itf.json',
    states: 11,
    lacksStatus: true,
    origin: 'informalsystems/atomkraft@8f7014f323:examples/cosmwasm/counter/traces/example1.itf.json',
  },
  {
    file: 'traces/public/interchain-security-trace.itf',
    states: 35,
    spec: 'ccv_statemachine.qnt',
    isViolation: true,
    origin: 'cosmos/interchain-security@4fdc2ffac1:tests/difference/core/quint_model/trace.itf',
  },
  {
    file: 'traces/public/malachite-voteBookkeeper_polkaAnyTest_6.itf.json',
    states: 12,
    spec: 'voteBookkeeper.qnt',
    origin:
      'informalsystems/malachite@7caef155ae:Code/itf/tests/fixtures/votekeeper/voteBookkeeper_polkaAnyTest_6.itf.json',
  },
  {
    file: 'traces/public/modelator-IBCTransferTimeoutPacketInv_counterexample1.itf.json',
    states: 5,
    lacksStatus: true,
    origin:
      'informalsystems/modelator@c2e1f895a7:tests/traces/itf/IBCTransferTimeoutPacketInv_counterexample1.itf.json',
  },
  {
    file: 'traces/public/modelator-TupleAndBigint.itf.json',
    states: 5,
    lacksStatus: true,
    origin: 'informalsystems/modelator@c2e1f895a7:tests/traces/itf/TupleAndBigint.itf.json',
  },
  {
    file: 'traces/public/mysticeti-spec-out.itf.json',
    states: 2,
    spec: 'mysticeti_paper_test.qnt',
    origin: 'informalsystems/mysticeti-spec@f138a6903b:out.itf.json',
  },
  {
    file: 'traces/public/quint-out_0.itf.json',
    states: 1,
    spec: 'test.qnt',
    origin: 'informalsystems/quint@b929332655:evaluator/out_0.itf.json',
  },
  {
    file: 'traces/public/quint-sandbox-addErrorOnBitlen.itf.json',
    states: 2,
    lacksStatus: true,
    origin: 'informalsystems/quint-sandbox@fee81a6642:decimal/test-inputs-v0.46.4/addErrorOnBitlen.itf.json',
  },
  {
    file: 'traces/public/quint-sandbox-random56.itf.json',
    states: 57,
    spec: 'decimalTest.qnt',
    origin: 'informalsystems/quint-sandbox@fee81a6642:decimal/test-inputs-v0.46.4/random56.itf.json',
  },
];
