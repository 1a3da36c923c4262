internal import RoostCLI

await runRoost()
