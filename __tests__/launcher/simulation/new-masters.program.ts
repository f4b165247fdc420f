/** What masters remember when one of them is replaced, in simulated time. */
