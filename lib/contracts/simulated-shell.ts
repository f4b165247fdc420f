/** Environment variable that is set in shells and commands of a rehearsal or lab. The AWS CLI asks the real AWS there too. */
export const SIMULATED_VARIABLE = "SIMULATED_AWS_ACCOUNT";
